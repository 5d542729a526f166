<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.github.tracecheck</groupId>
  <artifactId>kafka-recorder</artifactId>
  <version>0.1.0</version>
  <description>Records what the Kafka clients of an application send and read, for tracecheck.</description>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <dependencies>
    <!-- The application brings its own client. The jar contains only the recorder, and is compiled against the oldest client that is tested. -->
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
