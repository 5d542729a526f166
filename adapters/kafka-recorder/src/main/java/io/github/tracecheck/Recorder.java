package io.github.tracecheck;

import java.util.Map;
import java.util.StringJoiner;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Records every acknowledgement of a producer and every poll of a consumer. Put it first in interceptor.classes.
 *
 * <p>Kafka does not show an interceptor which value an acknowledgement is for. So a record is identified by its
 * timestamp and the sizes of its key and value. Producer, consumer and disk all have these, and they reveal no payload.
 */
public final class Recorder<K, V> implements ProducerInterceptor<K, V>, ConsumerInterceptor<K, V> {
    private History history;
    private boolean transactional;

    /** The settings that decide what Kafka promises, as JSON fields: ,"acks":"all". */
    private String producer, consumer;

    @Override
    public void configure(Map<String, ?> settings) {
        Object folder = settings.get("tracecheck.dir");
        history = new History(folder == null ? "tracecheck-history" : folder.toString(), String.valueOf(settings.get("client.id")));
        transactional = settings.get("transactional.id") != null;
        // The default of acks depends on the version of the client, so it is written only if it is set.
        producer = field("acks", settings.get("acks")) + field("transactional-id", settings.get("transactional.id"));
        Object isolation = settings.get("isolation.level");
        consumer = field("group", settings.get("group.id")) + field("isolation", isolation == null ? "read_uncommitted" : isolation);
    }

    @Override
    public ProducerRecord<K, V> onSend(ProducerRecord<K, V> record) {
        return record;
    }

    @Override
    public void onAcknowledgement(RecordMetadata m, Exception error) {
        if (error != null || m == null || !m.hasOffset()) {
            return; // Kafka promised nothing
        }
        String send = History.quote(m.topic() + "-" + m.partition()) + ","
            + record(m.offset(), m.timestamp(), m.serializedKeySize(), m.serializedValueSize());
        // An interceptor never learns how a transaction ends.
        history.write(transactional ? "info" : "ok", "send", "[[\"send\"," + send + "]]", producer);
    }

    @Override
    public ConsumerRecords<K, V> onConsume(ConsumerRecords<K, V> records) {
        StringJoiner poll = new StringJoiner(",", "[[\"poll\",{", "}]]");
        for (TopicPartition partition : records.partitions()) {
            StringJoiner list = new StringJoiner(",", "[", "]");
            for (ConsumerRecord<K, V> r : records.records(partition)) {
                list.add(record(r.offset(), r.timestamp(), r.serializedKeySize(), r.serializedValueSize()));
            }
            poll.add(History.quote(partition.toString()) + ":" + list);
        }
        if (!records.isEmpty()) {
            history.write("ok", "poll", poll.toString(), consumer);
        }
        return records;
    }

    @Override
    public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        // A consumer may commit any offset, so there is nothing to check.
    }

    @Override
    public void close() {
        if (history != null) {
            history.close();
        }
    }

    private static String record(long offset, long timestamp, int keySize, int valueSize) {
        return "[" + offset + ",{\"timestamp\":" + timestamp + ",\"key-size\":" + keySize + ",\"size\":" + valueSize + "}]";
    }

    private static String field(String name, Object value) {
        return value == null ? "" : ",\"" + name + "\":" + History.quote(value.toString().trim());
    }
}
