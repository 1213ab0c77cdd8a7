import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Chatter BOOTSTRAP TOPIC NAME: writes and reads until it fails, with any client from 0.10.2 on. $JAAS has its SCRAM login. */
public class Chatter {
    public static void main(String[] args) throws Exception {
        Properties options = new Properties();
        options.put("bootstrap.servers", args[0]);
        options.put("security.protocol", "SASL_PLAINTEXT");
        options.put("sasl.mechanism", "SCRAM-SHA-512");
        options.put("sasl.jaas.config", System.getenv("JAAS"));
        options.put("client.id", args[2] + "-writer");
        var producer = new KafkaProducer<>(options, new StringSerializer(), new StringSerializer());
        options.put("client.id", args[2] + "-reader");
        options.put("group.id", args[2]);
        options.put("enable.auto.commit", "false");
        var consumer = new KafkaConsumer<>(options, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(args[1]));
        for (;; Thread.sleep(2000)) {
            producer.send(new ProducerRecord<>(args[1], 0, "key", "value")).get();
            if (!poll(consumer).isEmpty())
                System.out.println("served");
        }
    }

    // No form of poll() is in all releases.
    static ConsumerRecords<?, ?> poll(KafkaConsumer<?, ?> consumer) throws Exception {
        try {
            return (ConsumerRecords<?, ?>) KafkaConsumer.class.getMethod("poll", Duration.class).invoke(consumer, Duration.ofSeconds(1));
        } catch (NoSuchMethodException e) {
            return consumer.poll(1000);
        }
    }
}
