package io.thalweg.broker.rpc.peer;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.MetadataServiceGrpc;
import io.thalweg.proto.v1.PeerCutServiceGrpc;
import io.thalweg.proto.v1.PeerKeyServiceGrpc;
import io.thalweg.proto.v1.PeerQueueServiceGrpc;
import io.thalweg.proto.v1.PeerShareServiceGrpc;
import io.thalweg.proto.v1.PeerStatisticsServiceGrpc;
import io.thalweg.proto.v1.PeerTierServiceGrpc;
import io.thalweg.proto.v1.PeerTransactionServiceGrpc;
import io.thalweg.proto.v1.ReplicationServiceGrpc;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What brokers call on each other. The peer port serves nothing else, except through the {@link BackupGate}. */
public final class PeerMethods {
    private static final Set<String> NAMES = Stream.of(
                    ReplicationServiceGrpc.getSyncMethod(),
                    PeerTransactionServiceGrpc.getExchangeTransactionsMethod(),
                    PeerShareServiceGrpc.getExchangeSharesMethod(),
                    PeerQueueServiceGrpc.getExchangeQueuesMethod(),
                    PeerKeyServiceGrpc.getExchangeKeysMethod(),
                    PeerTierServiceGrpc.getProbeTierMethod(),
                    PeerCutServiceGrpc.getAwaitBarrierMethod(),
                    PeerCutServiceGrpc.getStepBarrierMethod(),
                    PeerCutServiceGrpc.getReportLogsMethod(),
                    PeerCutServiceGrpc.getReportMarksMethod(),
                    MetadataServiceGrpc.getSessionMethod(),
                    MetadataServiceGrpc.getProposeMethod(),
                    MetadataServiceGrpc.getDescribeVoterMethod(),
                    MetadataServiceGrpc.getListVotersMethod(),
                    MetadataServiceGrpc.getProposeVotersMethod(),
                    MetadataServiceGrpc.getPrepareVoterMethod(),
                    MetadataServiceGrpc.getReleaseVoterMethod(),
                    MetadataServiceGrpc.getProbeLinkMethod(),
                    PeerStatisticsServiceGrpc.getReportStatisticsMethod(),
                    PeerStatisticsServiceGrpc.getReportGroupsMethod(),
                    PeerStatisticsServiceGrpc.getCountRecordsMethod(),
                    PeerStatisticsServiceGrpc.getReportTopicUsageMethod(),
                    PeerStatisticsServiceGrpc.getReportReadersMethod(),
                    AdminServiceGrpc.getDescribePartitionsMethod(),
                    AdminServiceGrpc.getReportReplicasMethod())
            .map(MethodDescriptor::getFullMethodName)
            .collect(Collectors.toUnmodifiableSet());

    private PeerMethods() {}

    /** The service without its other methods; a call of one is answered with UNIMPLEMENTED. */
    public static BindableService of(BindableService service) {
        ServerServiceDefinition whole = service.bindService();
        ServerServiceDefinition.Builder part =
                ServerServiceDefinition.builder(whole.getServiceDescriptor().getName());
        whole.getMethods().stream()
                .filter(method -> NAMES.contains(method.getMethodDescriptor().getFullMethodName())
                        || BackupGate.serves(method.getMethodDescriptor()))
                .forEach(part::addMethod);
        return part::build;
    }
}
