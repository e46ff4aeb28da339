import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** Copies values in the listener container's transactions. The first attempt at some values fails after the send. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class CopyApplication {
    private final Set<String> failed = ConcurrentHashMap.newKeySet();
    private final KafkaTemplate<String, String> template;
    private final String target;

    public CopyApplication(KafkaTemplate<String, String> template, @Value("${target}") String target) {
        this.template = template;
        this.target = target;
    }

    public static void main(String[] arguments) {
        // Java's source launcher does not set it, and Spring looks this class up by name.
        Thread.currentThread().setContextClassLoader(CopyApplication.class.getClassLoader());
        SpringApplication.run(CopyApplication.class, arguments);
    }

    @KafkaListener(topics = "${source}", groupId = "${source}")
    void copy(String value) {
        template.send(target, value, value).join();
        if (value.startsWith("k0") && value.endsWith("2") && failed.add(value)) {
            throw new IllegalStateException("the first attempt at " + value + " fails");
        }
    }
}
