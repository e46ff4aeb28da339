package io.thalweg.broker.security.authentication;

import io.thalweg.codec.hash.HashFunction;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.model.access.ApiToken;
import io.thalweg.metadata.model.access.SecretBytes;
import io.thalweg.metadata.model.access.User;
import java.util.List;

/** Users and their secrets, made as a client makes them. */
public final class TestUsers {

    public static final String ADMIN_SECRET = "a secret of the tests, which is long enough";
    public static final String TOKEN_ID = "0123456789abcdef";
    public static final String TOKEN = "twt_" + TOKEN_ID + "_" + "5a".repeat(32);
    public static final User ALICE = new User("alice", false, false, List.of(), 1);
    public static final User ALICE_DISABLED = new User("alice", false, true, List.of(), 1);
    public static final User ALICE_SUPER = new User("alice", true, false, List.of(), 1);

    private TestUsers() {}

    /** Alice with {@link #TOKEN}, in {@code enforce}. */
    public static AccessImage access(long tokenExpiresMillis) {
        SecretBytes hash = SecretBytes.of(HashFunction.SHA_256.hash(TOKEN));
        return AccessImage.EMPTY
                .edit()
                .mode(AccessMode.ENFORCE)
                .put(ALICE)
                .put(new ApiToken(TOKEN_ID, "alice", hash, "", 0, tokenExpiresMillis))
                .image(1);
    }
}
