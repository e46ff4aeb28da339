package io.thalweg.benchmark.thalweg;

import io.thalweg.benchmark.load.LoadProcess;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Tls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The load generator for a secured cluster. It is no super user, so brokers check its rules. */
public final class SecuredLoad {
    private static final String USER = "load";

    private SecuredLoad() {}

    /** The argument is the directory with the certificates and the admin secret. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path keys = Path.of(args[0]);
        LoadProcess.run(bootstrap -> driver(bootstrap, keys));
    }

    private static ThalwegDriver driver(String bootstrap, Path keys) {
        try (ThalwegClient admin = connect(bootstrap, keys, Credentials.tokenFile(keys.resolve("admin.secret")))) {
            if (admin.access().whoAmI().join().mode() != AccessMode.ENFORCE) {
                throw new IllegalStateException("the cluster does not enforce its rules");
            }
            admin.access()
                    .addRules(List.of(
                            AccessRule.allow(USER, Operation.ALL, Resource.topic(Resource.ANY)),
                            AccessRule.allow(USER, Operation.DESCRIBE, Resource.cluster())))
                    .join();
        }
        Credentials own = Credentials.certificate(keys.resolve(USER + ".crt"), keys.resolve(USER + ".key"));
        return new ThalwegDriver(() -> connect(bootstrap, keys, own));
    }

    private static ThalwegClient connect(String bootstrap, Path keys, Credentials credentials) {
        return ThalwegDriver.builder(bootstrap)
                .tls(Tls.trusting(keys.resolve("ca.crt")))
                .credentials(credentials)
                .connect();
    }
}
