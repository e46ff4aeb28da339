package io.thalweg.testkit;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.KeyConflictException;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.keys.Keys;
import io.thalweg.client.api.serde.Serdes;
import java.util.Objects;

/** An account whose state is its history. Two services can never spend the same money. */
final class AccountExample {
    private final Keys<String, Long> accounts;

    AccountExample(ThalwegClient client) {
        accounts = client.keys("accounts", Serdes.string(), Serdes.longs());
    }

    long book(String id, long amount) {
        while (true) {
            long balance = amount;
            Expected version = Expected.absent();
            for (var event : accounts.history(id)) {
                balance += Objects.requireNonNull(event.value());
                version = Expected.last(event.offset());
            }
            if (balance < 0) {
                throw new IllegalStateException("insufficient funds");
            }
            try {
                accounts.append(id, version, amount);
                return balance;
            } catch (KeyConflictException e) {
                // Another writer was faster, and nothing was stored. Decide again.
            }
        }
    }
}
