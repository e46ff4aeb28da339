package io.thalweg.cli.access;

import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.user.UserView;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.AccessStatus;
import io.thalweg.client.api.access.TokenDescription;
import io.thalweg.client.api.access.UserDescription;
import java.util.ArrayList;
import java.util.List;

/** What an operator reads before rules are enforced: who keeps full access, which tokens exist, who will be refused. */
record EnforceReview(AccessStatus status, List<UserDescription> superUsers, List<TokenDescription> tokens) {
    Object json() {
        return Json.object(
                "superUsers",
                UserView.usersJson(superUsers),
                "tokens",
                UserView.tokensJson(tokens),
                "observed",
                AccessView.observedJson(status),
                "warnings",
                warnings());
    }

    String text() {
        return "super users other than admin:"
                + (superUsers.isEmpty() ? " none\n" : "\n" + UserView.usersTable(superUsers))
                + "\ntokens:" + (tokens.isEmpty() ? " none\n" : "\n" + UserView.tokensTable(tokens))
                + AccessView.observedText(status) + AccessView.warningsText(warnings()) + "\n";
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>(AccessView.warnings(status));
        if (status.mode() == AccessMode.OPEN) {
            warnings.add("open mode does not record which clients would be denied: run `thalweg access observe` first");
        }
        return warnings;
    }
}
