package io.thalweg.broker.app;

import static io.thalweg.broker.app.RawTransactions.reason;
import static io.thalweg.broker.app.RawTransactions.retried;
import static io.thalweg.broker.app.TestCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.thalweg.broker.app.kafka.security.AuditTrail;
import io.thalweg.proto.v1.AbortTransactionRequest;
import io.thalweg.proto.v1.AddOffsetsRequest;
import io.thalweg.proto.v1.CommitOffsetsRequest;
import io.thalweg.proto.v1.CutOffset;
import io.thalweg.proto.v1.CutServiceGrpc;
import io.thalweg.proto.v1.DescribeTransactionRequest;
import io.thalweg.proto.v1.InitTransactionsRequest;
import io.thalweg.proto.v1.ListCutOffsetsRequest;
import io.thalweg.proto.v1.ListTransactionsRequest;
import io.thalweg.proto.v1.OffsetCommit;
import io.thalweg.proto.v1.TakeCutResponse;
import io.thalweg.proto.v1.TopicPartitions;
import io.thalweg.proto.v1.TransactionMember;
import io.thalweg.proto.v1.TransactionOwner;
import io.thalweg.proto.v1.TransactionRef;
import io.thalweg.proto.v1.TransactionSummary;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The ACLs and the audit log of transactions on a real broker. Each test has its own users, topics and ids. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TransactionRightsIT {
    private final AuditTrail trail = new AuditTrail();
    private final EnforcingBroker broker;

    TransactionRightsIT(@TempDir Path directory) throws Exception {
        broker = new EnforcingBroker(directory);
    }

    @AfterAll
    void stop() {
        broker.close();
        trail.close();
    }

    @Test
    void shouldRequireWriteOnTheIdToBeginAndEnd() throws Exception {
        broker.topic("a-out");
        RawClient ann =
                broker.user("ann", "WRITE TOPIC a-", "WRITE TRANSACTIONAL_ID a-", "DESCRIBE TRANSACTIONAL_ID a");
        TransactionRef transaction = as(ann, "a-1").init(0);
        as(ann, "a-1").send(transaction, "a-out", 0, 0, "value");

        assertThat(reason(() -> as(ann, "other").coordinator())).isEqualTo("FORBIDDEN");
        assertThat(reason(() -> as(ann, "a1").init(0))).isEqualTo("FORBIDDEN");
        broker.revoke("ann", "WRITE TRANSACTIONAL_ID a-");
        assertThat(reason(() -> as(ann, "a-1").end(transaction, true))).isEqualTo("FORBIDDEN");
    }

    @Test
    void shouldLetOnlyTheUserOfTheInitAddToATransaction() throws Exception {
        ByteString topic = broker.topic("b-out");
        String[] rules = {"WRITE TOPIC b-", "READ TOPIC b-", "READ GROUP b-", "WRITE TRANSACTIONAL_ID b-"};
        RawClient bob = broker.user("bob", rules);
        RawClient other = broker.user("other", rules);
        TransactionRef transaction = as(bob, "b-1").init(0);

        assertThat(reason(() -> as(other, "b-1").send(transaction, "b-out", 0, 0, "foreign")))
                .isEqualTo("FORBIDDEN");
        assertThat(reason(() -> addOffset(other, transaction, "b-group", topic)))
                .isEqualTo("FORBIDDEN");
    }

    @Test
    void shouldRequireReadOnGroupAndTopicForOffsetsAndAuditThemWithoutAMember() throws Exception {
        ByteString topic = broker.topic("c-in");
        ByteString secret = broker.topic("secret");
        RawClient cat = broker.user("cat", "READ TOPIC c-", "READ GROUP c-", "WRITE TRANSACTIONAL_ID c-");
        TransactionRef transaction = as(cat, "c-1").init(0);

        assertThat(reason(() -> addOffset(cat, transaction, "secret", topic))).isEqualTo("FORBIDDEN");
        assertThat(reason(() -> addOffset(cat, transaction, "c-group", secret))).isEqualTo("FORBIDDEN");
        addOffset(cat, transaction, "c-group", topic);

        soon(() -> assertThat(trail.lines()).anyMatch(line -> line.startsWith("cat done AddOffsets group:c-group")));
    }

    @Test
    void shouldRequireReadOnTheGroupForAMembersTransactions() throws Exception {
        RawClient dan = broker.user("dan", "DESCRIBE GROUP d-", "WRITE TRANSACTIONAL_ID __member");
        var request = InitTransactionsRequest.newBuilder()
                .setOwner(TransactionOwner.newBuilder()
                        .setMember(TransactionMember.newBuilder()
                                .setGroup("d-group")
                                .setMemberId("m")))
                .build();
        Runnable init = () -> as(dan, "__member/m/d-group").atCoordinator(stub -> stub.initTransactions(request));

        assertThat(reason(init)).isEqualTo("FORBIDDEN");
        broker.allow("dan", "READ GROUP d-");
        assertThat(reason(init)).isEqualTo("UNKNOWN_MEMBER");
    }

    @Test
    void shouldShowOnlyPermittedIdsAndTopicsAndReserveAbortsForOperators() throws Exception {
        broker.topic("e-out");
        broker.topic("hidden");
        RawTransactions owner = as(broker.admin(), "e-1");
        TransactionRef transaction = owner.init(0);
        owner.send(transaction, "e-out", 0, 0, "value");
        owner.send(transaction, "hidden", 0, 0, "value");
        as(broker.admin(), "hidden").init(0);
        RawTransactions eve = as(broker.user("eve", "DESCRIBE TOPIC e-", "WRITE TRANSACTIONAL_ID e-"), "e-1");
        var describe = DescribeTransactionRequest.newBuilder();
        var abort =
                AbortTransactionRequest.newBuilder().setTransactionalId("e-1").build();

        assertThat(eve.atCoordinator(stub -> stub.listTransactions(ListTransactionsRequest.getDefaultInstance()))
                        .getTransactionsList())
                .extracting(TransactionSummary::getTransactionalId)
                .containsExactly("e-1");
        assertThat(eve.atCoordinator(stub -> stub.describeTransaction(
                                describe.setTransactionalId("e-1").build()))
                        .getPartitionsList())
                .extracting(TopicPartitions::getTopic)
                .containsExactly("e-out");
        assertThat(reason(() -> eve.atCoordinator(stub -> stub.describeTransaction(
                        describe.setTransactionalId("hidden").build()))))
                .isEqualTo("FORBIDDEN");
        assertThat(reason(() -> eve.atCoordinator(stub -> stub.abortTransaction(abort))))
                .isEqualTo("FORBIDDEN");

        assertThat(owner.atCoordinator(stub -> stub.abortTransaction(abort)).getAborted())
                .isTrue();
        soon(() -> assertThat(trail.lines())
                .anyMatch(line -> line.startsWith("admin done AbortTransaction transactional-id:e-1")));
    }

    @Test
    void shouldLimitACutToWhatTheCallerMayReadAndDescribe() throws Exception {
        ByteString topic = broker.topic("f-in");
        ByteString secret = broker.topic("private");
        RawClient fay = broker.user("fay", "READ TOPIC f-", "DESCRIBE GROUP f-");
        RawTransactions owner = as(broker.admin(), "f-1");
        TransactionRef transaction = owner.init(0);
        addOffset(broker.admin(), transaction, "f-group", topic);
        addOffset(broker.admin(), transaction, "f-group", secret);
        addOffset(broker.admin(), transaction, "private", topic);
        owner.send(owner.end(transaction, true), "private", 0, 0, "open");

        TakeCutResponse cut = RawTransactions.cut(fay.channel(), topic);

        assertThat(cut.getTopicsList()).extracting(TopicPartitions::getTopic).containsExactly("f-in");
        assertThat(cut.getOffsets().getOffsetsList())
                .extracting(CutOffset::getGroup)
                .containsExactly("f-group");
        assertThat(cut.getExcludedList()).isEmpty();
        assertThat(reason(() -> RawTransactions.cut(fay.channel(), secret))).isEqualTo("FORBIDDEN");
        assertThat(reason(() -> RawTransactions.cut(fay.channel(), topic.substring(1))))
                .isEqualTo("INVALID_REQUEST");
        var page = ListCutOffsetsRequest.newBuilder()
                .setBarrier(cut.getBarrier())
                .addTopicIds(secret)
                .setAfter(cut.getOffsets().getOffsets(0));
        assertThat(reason(() -> CutServiceGrpc.newBlockingStub(fay.channel()).listCutOffsets(page.build())))
                .isEqualTo("FORBIDDEN");
    }

    private static RawTransactions as(RawClient user, String id) {
        return new RawTransactions(any -> user.channel(), 1, id);
    }

    private static void addOffset(RawClient user, TransactionRef transaction, String group, ByteString topic) {
        var request = AddOffsetsRequest.newBuilder()
                .setTransaction(transaction)
                .setOffsets(CommitOffsetsRequest.newBuilder()
                        .setGroup(group)
                        .addOffsets(OffsetCommit.newBuilder().setTopicId(topic)))
                .build();
        retried(() -> RawTransactions.stub(user.channel()).addOffsets(request));
    }
}
