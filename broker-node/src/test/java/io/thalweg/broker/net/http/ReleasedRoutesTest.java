package io.thalweg.broker.net.http;

import io.thalweg.harness.ReleasedList;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Probes, Prometheus and bookmarks that were set up for a release still find their HTTP paths. */
final class ReleasedRoutesTest {

    @Test
    void shouldKeepEveryReleasedRoute() throws IOException {
        List<String> routes = new ArrayList<>(
                HttpEndpoints.pages(Readiness::serving, () -> "").keySet());
        if (ConsoleHost.serves("/")) {
            routes.add("/");
        }

        ReleasedList.assertKept("http-routes", routes);
    }
}
