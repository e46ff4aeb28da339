package io.thalweg.cli.user;

import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.TokenDescription;
import io.thalweg.client.api.access.UserDescription;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Users and tokens as the commands print them. */
public final class UserView {
    private UserView() {}

    public static Object usersJson(List<UserDescription> users) {
        return users.stream()
                .map(user -> Json.object(
                        "user",
                        user.name(),
                        "superUser",
                        user.superUser(),
                        "disabled",
                        user.disabled(),
                        "hasPassword",
                        user.hasPassword(),
                        "tokens",
                        user.tokens()))
                .toList();
    }

    public static String usersTable(List<UserDescription> users) {
        Table table = Table.of("USER", "SUPER USER", "DISABLED", "PASSWORD", "TOKENS");
        for (UserDescription user : users) {
            table.row(
                    user.name(),
                    Words.yesOrNo(user.superUser()),
                    Words.yesOrNo(user.disabled()),
                    Words.yesOrNo(user.hasPassword()),
                    user.tokens());
        }
        return table.text();
    }

    public static Object tokensJson(List<TokenDescription> tokens) {
        return byUser(tokens)
                .map(token -> Json.object(
                        "id",
                        token.id(),
                        "user",
                        token.user(),
                        "created",
                        Words.time(token.created()),
                        "expires",
                        Words.time(token.expires()),
                        "expired",
                        expired(token),
                        "description",
                        token.description()))
                .toList();
    }

    public static String tokensTable(List<TokenDescription> tokens) {
        Table table = Table.of("ID", "USER", "CREATED", "EXPIRES", "DESCRIPTION");
        byUser(tokens)
                .forEach(token -> table.row(
                        token.id(),
                        token.user(),
                        Words.time(token.created()),
                        expired(token) ? "expired" : Words.expiry(token.expires()),
                        Words.printable(token.description())));
        return table.text();
    }

    private static Stream<TokenDescription> byUser(List<TokenDescription> tokens) {
        return tokens.stream()
                .sorted(Comparator.comparing(TokenDescription::user).thenComparing(TokenDescription::created));
    }

    private static boolean expired(TokenDescription token) {
        Instant expires = token.expires();
        return expires != null && expires.isBefore(Instant.now());
    }
}
