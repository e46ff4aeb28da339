package io.thalweg.broker.kafka;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RequestListener;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import thalweg.shaded.kafka.common.protocol.ApiKeys;

/** What the connections of the Kafka port share. Thread-safe. */
public final class KafkaService {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaService.class);
    private static final long WARNING_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ApiTable apis;
    private final KafkaAdmission.Parts admissions;
    private final RequestListener listener;
    private final LongSupplier nanos;
    private final LongSupplier connectionNumbers;
    private final AtomicLong nextWarningNanos;
    private final BatchMemory batchMemory;

    /** @param connectionNumbers gives each new connection its {@link KafkaConnection#number} */
    public KafkaService(
            ApiTable apis,
            KafkaAdmission.Parts admissions,
            RequestListener listener,
            LongSupplier nanos,
            LongSupplier connectionNumbers) {
        this.connectionNumbers = connectionNumbers;
        this.apis = apis;
        this.admissions = admissions;
        this.listener = listener;
        this.nanos = nanos;
        this.batchMemory = new BatchMemory(BatchMemory.MAX_BYTES, nanos);
        this.nextWarningNanos = new AtomicLong(nanos.getAsLong());
    }

    /** A client has connected; for its event loop. */
    public KafkaConnection connect(KafkaTransport transport) {
        KafkaConnection connection = new KafkaConnection(this, transport, admissions, connectionNumbers.getAsLong());
        connection.admission().awaitLogin();
        return connection;
    }

    public BatchMemory batchMemory() {
        return batchMemory;
    }

    ApiTable apis() {
        return apis;
    }

    long nowNanos() {
        return nanos.getAsLong();
    }

    void onAnswered(ApiKeys api, KafkaCall call, long startNanos) {
        if (call.isOld() && call.hasCaller()) {
            apis.oldRequests()
                    .onOldRequest(api.name, call.sentVersion(), call.caller().client());
        }
        listener.onCall(ApiTable.methodName(api), nowNanos() - startNanos);
    }

    /** Such a client comes again at once, so only one in ten seconds is a warning. */
    void onRefused(SocketAddress from, Failure failure) {
        listener.onError(failure.reason());
        long now = nowNanos();
        long due = nextWarningNanos.get();
        boolean warns = now - due >= 0 && nextWarningNanos.compareAndSet(due, now + WARNING_PAUSE_NANOS);
        (warns ? LOG.atWarn() : LOG.atDebug()).log("Closed the Kafka connection from {}. {}", from, failure.message());
    }
}
