package io.thalweg.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.cli.copy.ClusterSchemas;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.TargetSchemas;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.schema.ImportedSchemas;
import io.thalweg.client.api.schema.SchemaAdmin;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class MirroredSchemasTest {

    private final List<String> status = new ArrayList<>();
    private boolean hasQuorum;
    private int reservedId;

    @Test
    void shouldReportEachLossAndReturnOfTheQuorum() {
        MirroredSchemas schemas = mirror(true);

        for (int outage = 1; outage <= 2; outage++) {
            hasQuorum = false;
            long sync = schemas.nextSync();
            await().pollInSameThread().until(() -> schemas.trySync(sync));
            hasQuorum = true;
            schemas.follow(false);

            assertThat(status)
                    .satisfiesExactly(
                            line -> assertThat(line).contains("cannot confirm its schemas"),
                            line -> assertThat(line).contains("confirms its schemas again"));
            status.clear();
        }
    }

    @Test
    void shouldRequireTheQuorumInARunThatEnds() {
        MirroredSchemas schemas = mirror(false);

        assertThatThrownBy(() -> schemas.trySync(schemas.nextSync())).isInstanceOf(RetriableException.class);
    }

    @Test
    void shouldReserveIdsBeforeRecordsPassWithoutConfirmedSchemas() {
        MirroredSchemas schemas = mirror(true);

        assertThat(schemas.trySync(schemas.nextSync())).isTrue();

        assertThat(reservedId).isEqualTo(100_000);
    }

    private CompletableFuture<ImportedSchemas> reserve(int id) {
        reservedId = id;
        return CompletableFuture.completedFuture(new ImportedSchemas(0, List.of()));
    }

    /** The registry stays empty, so no schema is requested. */
    private MirroredSchemas mirror(boolean continuous) {
        var registry = (SchemaAdmin) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SchemaAdmin.class},
                (proxy, method, arguments) -> method.getName().equals("importSchemas")
                        ? reserve((int) arguments[2])
                        : revision((boolean) arguments[0]));
        var report = new CopyReport(status::add, continuous);
        var target = TargetSchemas.forMirror(registry, TopicChoice.ALL, report);
        return new MirroredSchemas(new ClusterSchemas(registry), target, continuous, report, status::add);
    }

    private CompletableFuture<Long> revision(boolean fresh) {
        return fresh && !hasQuorum
                ? CompletableFuture.failedFuture(ThalwegException.of(ErrorReason.TIMED_OUT, "no quorum"))
                : CompletableFuture.completedFuture(0L);
    }
}
