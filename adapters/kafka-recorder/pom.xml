<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.github.tracecheck</groupId>
  <artifactId>kafka-recorder</artifactId>
  <version>0.1.0</version>
  <description>Records what the Kafka clients of an application send and read, for tracecheck.</description>

  <properties>
    <maven.compiler.source>8</maven.compiler.source>
    <maven.compiler.target>8</maven.compiler.target>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <dependencies>
    <!-- The application brings its own client. The jar contains only the recorder. -->
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <version>3.9.2</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>kafka-recorder</finalName>
  </build>
</project>
