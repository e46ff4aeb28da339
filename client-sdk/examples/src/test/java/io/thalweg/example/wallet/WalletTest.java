package io.thalweg.example.wallet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.testing.FakeTopics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

final class WalletTest {
    private final FakeTopics topics = new FakeTopics().create("wallets", 4).indexKeys("wallets");
    private final Wallet wallet = instance("first");

    WalletTest() {
        wallet.open("ada", 100);
        wallet.open("bob", 100);
    }

    private Wallet instance(String id) {
        return new Wallet(
                topics.keys("wallets", Serdes.string(), Serdes.longs()),
                topics.transactional(Serdes.string(), Serdes.longs(), id));
    }

    @Test
    void shouldChangeBothBalancesOrNeither() {
        wallet.transfer("ada", "bob", 30);
        wallet.transfer("ada", "ada", 70);

        assertThatThrownBy(() -> wallet.transfer("ada", "bob", 71)).hasMessageContaining("insufficient funds");
        assertThatThrownBy(() -> wallet.transfer("ada", "nobody", 1)).isInstanceOf(NoSuchElementException.class);
        assertThat(List.of(wallet.balance("ada"), wallet.balance("bob"))).containsExactly(70L, 130L);
    }

    @Test
    void shouldLoseNoTransferOfInstancesThatLockInOppositeOrder() throws Exception {
        try (var threads = Executors.newFixedThreadPool(2)) {
            for (Future<Boolean> done : threads.invokeAll(List.of(pay("ada", "bob", 1), pay("bob", "ada", 2)))) {
                done.get();
            }
        }

        assertThat(List.of(wallet.balance("ada"), wallet.balance("bob"))).containsExactly(150L, 50L);
    }

    private Callable<Boolean> pay(String from, String to, long amount) {
        Wallet own = instance(from);
        return () -> {
            for (int transfer = 0; transfer < 50; transfer++) {
                own.transfer(from, to, amount);
            }
            return true;
        };
    }

    @Test
    void shouldBeShortAndShownInTheManualAsItIsCompiled() throws IOException {
        String source = Files.readString(Path.of("src/main/java/io/thalweg/example/wallet/Wallet.java"));

        assertThat(source.lines()).hasSizeLessThan(80);
        assertThat(Path.of("../../docs/keys.md")).content().contains(source.substring(source.indexOf("import ")));
    }
}
