package io.thalweg.broker.app;

import io.thalweg.broker.app.security.NodeSecurity;
import io.thalweg.broker.config.KafkaSettings;
import io.thalweg.broker.kafka.AnonymousAnswers;
import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.GroupAudit;
import io.thalweg.broker.kafka.KafkaAdmission;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.KafkaService;
import io.thalweg.broker.kafka.NewTopics;
import io.thalweg.broker.kafka.admin.AdminApis;
import io.thalweg.broker.kafka.admin.LogLevels;
import io.thalweg.broker.kafka.admin.LoggerConfigs;
import io.thalweg.broker.kafka.classic.ClassicApis;
import io.thalweg.broker.kafka.cluster.ClusterApis;
import io.thalweg.broker.kafka.fetch.FetchApis;
import io.thalweg.broker.kafka.fetch.SessionMemory;
import io.thalweg.broker.kafka.group.GroupApis;
import io.thalweg.broker.kafka.produce.GrowthNotices;
import io.thalweg.broker.kafka.produce.ProduceApis;
import io.thalweg.broker.kafka.security.SecurityApis;
import io.thalweg.broker.kafka.share.ShareApis;
import io.thalweg.broker.kafka.share.ShareAudit;
import io.thalweg.broker.kafka.share.ShareGroupDirectory;
import io.thalweg.broker.kafka.share.ShareParts;
import io.thalweg.broker.kafka.transaction.TransactionApis;
import io.thalweg.broker.metrics.FetchSessionMeters;
import io.thalweg.broker.metrics.MemoryMeters;
import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.rpc.authorization.AccessGate;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Puts the Kafka port's service together; the one place where a package of APIs is added. */
final class NodeKafka {

    private NodeKafka() {}

    /** @param handlers runs our own services for those APIs that ask them */
    static KafkaService service(
            KafkaSettings settings,
            ClientServices services,
            NodeSecurity security,
            Executor handlers,
            MetricsRegistry metrics) {
        AccessGate gate = security.authorization().interceptor();
        KafkaParts parts = services.forKafka(gate, handlers);
        NodeQueues queues = services.queues();
        ShareParts shares = new ShareParts(queues.shares(), services.shareGroupsForKafka(), queues.leaders()::figures);
        ShareAudit shareAudit = new ShareAudit(security.authorization().audit());
        ApiTable table = new ApiTable();
        NewTopics newTopics =
                new NewTopics(settings.createsTopics(), settings.defaultPartitions(), services.topicDefaults());
        var notices = new GrowthNotices(parts, services.growths());
        ClusterApis.addTo(table, parts, newTopics, notices);
        ProduceApis.addTo(table, parts, notices);
        FetchApis.addTo(table, parts, fetchSessions(metrics), settings.sendfile());
        var loggers = new LoggerConfigs(logLevels(), security.authorization().audit());
        AdminApis.addTo(
                table, parts, newTopics, shares.groups(), shareAudit, loggers, settings.consumerSessionTimeout());
        ClassicApis.addTo(table, parts);
        var shareGroups = new ShareGroupDirectory(parts, shares.groups(), shareAudit);
        GroupApis.addTo(table, parts, shareGroups, settings.consumerSessionTimeout());
        ShareApis.addTo(table, parts, shares, shareSessions(metrics), shareAudit);
        TransactionApis.addTo(table, parts, security.authorization().audit());
        SecurityApis.addTo(table, parts);
        GroupAudit.addTo(table, security.authorization().audit());
        table.observeOldRequests(security.authorization().activity().oldRequests()::record);
        var admissions = new KafkaAdmission.Parts(
                gate,
                security.connectionLogins(),
                security.openSessions(),
                new AnonymousAnswers(parts.self(), parts.view()::image),
                task -> parts.timer().schedule(task, KafkaAdmission.LOGIN_SECONDS, TimeUnit.SECONDS));
        return new KafkaService(
                table,
                admissions,
                parts.listener(),
                parts.nanos(),
                parts.groups().transactions()::nextConnection);
    }

    private static @Nullable LogLevels logLevels() {
        String library = LoggerFactory.getILoggerFactory().getClass().getName();
        return library.equals("ch.qos.logback.classic.LoggerContext") ? new LogbackLevels() : null;
    }

    private static SessionMemory shareSessions(MetricsRegistry metrics) {
        SessionMemory memory = new SessionMemory(ShareApis.MAX_SESSION_BYTES);
        MemoryMeters.register(metrics, "share_sessions", memory::heldBytes, ShareApis.MAX_SESSION_BYTES);
        return memory;
    }

    private static SessionMemory fetchSessions(MetricsRegistry metrics) {
        SessionMemory memory = new SessionMemory(SessionMemory.MAX_BYTES);
        MemoryMeters.register(metrics, "fetch_sessions", memory::heldBytes, SessionMemory.MAX_BYTES);
        FetchSessionMeters.register(metrics, memory::sessions, memory::rejections);
        return memory;
    }
}
