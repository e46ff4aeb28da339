package io.thalweg.broker.rpc.schema;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.MessageLite;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.AttemptHeader;
import io.thalweg.broker.rpc.admin.MetadataChanges;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.schema.SchemaPool;
import io.thalweg.broker.security.audit.AuditEvent;
import io.thalweg.broker.security.audit.AuditLog;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.CallAttempt;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.schema.Subject;
import io.thalweg.proto.v1.AlterSchemaConfigRequest;
import io.thalweg.proto.v1.CheckSchemaRequest;
import io.thalweg.proto.v1.CheckSchemaResponse;
import io.thalweg.proto.v1.DeleteSchemasRequest;
import io.thalweg.proto.v1.DeleteSchemasResponse;
import io.thalweg.proto.v1.FindSchemaRequest;
import io.thalweg.proto.v1.GetSchemaConfigRequest;
import io.thalweg.proto.v1.GetSchemaRequest;
import io.thalweg.proto.v1.GetSchemaResponse;
import io.thalweg.proto.v1.ImportSchemasRequest;
import io.thalweg.proto.v1.ImportSchemasResponse;
import io.thalweg.proto.v1.ListSchemasRequest;
import io.thalweg.proto.v1.ListSchemasResponse;
import io.thalweg.proto.v1.ListSubjectsRequest;
import io.thalweg.proto.v1.ListSubjectsResponse;
import io.thalweg.proto.v1.RegisterSchemaRequest;
import io.thalweg.proto.v1.SchemaConfigResponse;
import io.thalweg.proto.v1.SchemaServiceGrpc;
import io.thalweg.proto.v1.SchemaVersion;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@code SchemaService}; {@code schema.proto} is its specification. Thread-safe, never blocks. */
public final class SchemaEndpoint extends SchemaServiceGrpc.SchemaServiceImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaEndpoint.class);
    private static final String REGISTER = "RegisterSchema";

    private final SchemaCalls calls;
    private final SchemaPool pool;
    private final AuditLog audit;
    private final SchemaGuids guids = new SchemaGuids();

    /** @param readers runs the work that parses nothing, so that it does not wait for slow checks in the pool */
    public SchemaEndpoint(MetadataChanges changes, SchemaPool pool, Executor readers, AuditLog audit) {
        this.calls = new SchemaCalls(changes, readers);
        this.pool = pool;
        this.audit = audit;
    }

    @Override
    public void getSchema(GetSchemaRequest request, StreamObserver<GetSchemaResponse> client) {
        calls.serve(request, client, caller -> {
            SchemaCalls.Step<GetSchemaResponse> read = image -> {
                SchemaReads reads = new SchemaReads(caller, image);
                return request.hasId() || request.getGuid().isEmpty()
                        ? get(reads, request)
                        : pool.submit(checker -> reads.idOf(request.getGuid(), guids))
                                .thenCompose(id ->
                                        get(reads, request.toBuilder().setId(id).build()));
            };
            // The schema of an id never changes, so a known id needs no fresh image.
            return calls.on(
                    calls.local(),
                    image -> request.hasId() && new SubjectAccess(caller, image).mayRead(request.getId())
                            ? read.apply(image)
                            : calls.fresh(read, read));
        });
    }

    private CompletableFuture<GetSchemaResponse> get(SchemaReads reads, GetSchemaRequest request) {
        GetSchemaResponse texts = reads.get(request);
        return request.getSerialized() && SchemaReads.isProtobuf(texts.getVersion())
                ? pool.submit(checker -> reads.serialized(texts, checker))
                : completedFuture(texts);
    }

    /** Keeps unauthorized callers out of the pool. The task checks again, for the version that it finds. */
    private void requireAnyVersion(Caller caller, Operation operation, String subject) {
        SchemaImage image = calls.local();
        var access = new SubjectAccess(caller, image);
        if (!access.may(operation, subject)) {
            access.requireUnlessReferenced(operation, subject, image.versions(subject));
        }
    }

    @Override
    public void findSchema(FindSchemaRequest request, StreamObserver<SchemaVersion> client) {
        calls.serve(request, client, caller -> {
            requireAnyVersion(caller, Operation.DESCRIBE, request.getSubject());
            SchemaCalls.Step<SchemaVersion> read =
                    image -> pool.submit(checker -> new SchemaReads(caller, image).find(request, checker));
            return calls.fresh(read, read);
        });
    }

    @Override
    public void checkSchema(CheckSchemaRequest request, StreamObserver<CheckSchemaResponse> client) {
        calls.serve(request, client, caller -> {
            SubjectAccess.require(caller, Operation.DESCRIBE, request.getSubject());
            return calls.fresh(image -> pool.submit(checker -> new SchemaReads(caller, image).check(request, checker)));
        });
    }

    @Override
    public void listSubjects(ListSubjectsRequest request, StreamObserver<ListSubjectsResponse> client) {
        read(request, client, Subject.GLOBAL, reads -> reads.subjects(request));
    }

    @Override
    public void listSchemas(ListSchemasRequest request, StreamObserver<ListSchemasResponse> client) {
        if (request.getRevisionOnly() && request.getFresh()) {
            read(request, client, Subject.GLOBAL, SchemaReads::revision);
        } else if (request.getRevisionOnly()) {
            calls.serve(request, client, caller -> completedFuture(new SchemaReads(caller, calls.local()).revision()));
        } else {
            read(request, client, request.getSubject(), reads -> reads.versions(request));
        }
    }

    @Override
    public void getSchemaConfig(GetSchemaConfigRequest request, StreamObserver<SchemaConfigResponse> client) {
        read(request, client, request.getSubject(), reads -> reads.config(request.getSubject()));
    }

    private <A> void read(
            MessageLite request, StreamObserver<A> client, String subject, Function<SchemaReads, A> read) {
        calls.serve(request, client, caller -> {
            if (!subject.equals(Subject.GLOBAL)) {
                SubjectAccess.require(caller, Operation.DESCRIBE, subject);
            }
            return calls.fresh(image -> completedFuture(read.apply(new SchemaReads(caller, image))));
        });
    }

    @Override
    public void registerSchema(RegisterSchemaRequest request, StreamObserver<SchemaVersion> client) {
        calls.serve(request, client, caller -> {
            requireAnyVersion(caller, Operation.WRITE, request.getSubject());
            String resource = "subject:" + request.getSubject();
            return calls.<SchemaVersion>register(
                            image -> pool.submit(checker -> new SchemaPlans(caller, image).register(request, checker)))
                    .whenComplete((outcome, problem) -> {
                        if (problem != null) {
                            audit.recordFrequent(AuditEvent.failed(
                                    caller.actor(),
                                    REGISTER,
                                    resource,
                                    SchemaCalls.failure(problem).message()));
                        } else if (outcome.index() != 0) {
                            String detail = "version=" + outcome.response().getVersion() + " id="
                                    + outcome.response().getId();
                            audit.record(AuditEvent.done(caller.actor(), REGISTER, resource, detail, outcome.index()));
                        }
                    })
                    .thenApply(SchemaCalls.Outcome::response);
        });
    }

    @Override
    public void deleteSchemas(DeleteSchemasRequest request, StreamObserver<DeleteSchemasResponse> client) {
        CallAttempt attempt = AttemptHeader.ATTEMPT.get();
        boolean retry = attempt != null && attempt.number() > 1;
        calls.serve(request, client, caller -> {
            SubjectAccess.require(caller, Operation.DELETE, request.getSubject());
            return calls.change(
                    DeleteSchemasResponse.getDefaultInstance(),
                    image -> completedFuture(new SchemaPlans(caller, image).delete(request, retry)));
        });
    }

    @Override
    public void alterSchemaConfig(AlterSchemaConfigRequest request, StreamObserver<SchemaConfigResponse> client) {
        calls.serve(request, client, caller -> {
            if (request.getSubject().equals(Subject.GLOBAL)) {
                SubjectAccess.require(caller, Right.cluster(Operation.ALTER));
            } else {
                SubjectAccess.require(caller, Operation.ALTER_CONFIGS, request.getSubject());
            }
            return calls.change(
                    SchemaConfigResponse.getDefaultInstance(),
                    image -> completedFuture(new SchemaPlans(caller, image).configure(request)));
        });
    }

    /** The method table checks the permission. */
    @Override
    public void importSchemas(ImportSchemasRequest request, StreamObserver<ImportSchemasResponse> client) {
        SchemaCalls.Step<SchemaPlans.Plan<ImportSchemasResponse>> planner = image -> ImportPlan.of(request, image, pool)
                .thenApply(plan -> new SchemaPlans.Plan<>(plan.change(), after -> plan.response()));
        calls.serve(
                request,
                client,
                caller -> calls.change(ImportSchemasResponse.getDefaultInstance(), planner)
                        .thenApply(response -> {
                            response.getWarningsList()
                                    .forEach(warning -> LOG.warn("{}", warning.replaceAll("\\p{Cntrl}", " ")));
                            return response;
                        }));
    }
}
