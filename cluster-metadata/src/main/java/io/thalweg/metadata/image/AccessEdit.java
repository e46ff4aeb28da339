package io.thalweg.metadata.image;

import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.model.access.AccessRule;
import io.thalweg.metadata.model.access.ApiToken;
import io.thalweg.metadata.model.access.Quota;
import io.thalweg.metadata.model.access.SecretBytes;
import io.thalweg.metadata.model.access.User;
import io.thalweg.metadata.model.access.UserNames;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The step from one {@link AccessImage} to the next. Keeps indexes and hash, and checks no rule. To put what is there,
 * or to remove what is not, is no change. For one thread.
 */
public final class AccessEdit {

    long version;
    AccessMode mode = AccessMode.OPEN;
    SecretBytes saltSeed = SecretBytes.EMPTY;
    int ruleCount;
    TreePMap<String, User> users = TreePMap.empty();
    TreePMap<String, ApiToken> tokens = TreePMap.empty();
    TreePMap<String, TreePSet<String>> tokenIds = TreePMap.empty();
    TreePMap<String, TreePSet<AccessRule>> rules = TreePMap.empty();
    TreePMap<String, Quota> quotas = TreePMap.empty();
    TreePMap<String, TreePSet<String>> spellings = TreePMap.empty(UserNames.ADDRESS_ORDER);
    long entriesHash;
    private boolean changed;

    AccessEdit() {}

    AccessEdit(AccessImage base) {
        version = base.version();
        mode = base.mode();
        saltSeed = base.saltSeed();
        ruleCount = base.ruleCount();
        users = base.users;
        tokens = base.tokens;
        tokenIds = base.tokenIds;
        rules = base.rules;
        quotas = base.quotas;
        spellings = base.spellings;
        entriesHash = base.entriesHash;
    }

    public AccessEdit version(long next) {
        version = next;
        return this;
    }

    public AccessEdit saltSeed(SecretBytes next) {
        saltSeed = next;
        return this;
    }

    public AccessEdit mode(AccessMode next) {
        changed |= mode != next;
        mode = next;
        return this;
    }

    public AccessEdit put(User user) {
        users = replace(users, user.name(), user, EntityHash::of);
        indexSpelling(user.name());
        return this;
    }

    public AccessEdit put(ApiToken token) {
        if (!token.equals(tokens.get(token.id()))) {
            removeToken(token.id());
            tokens = replace(tokens, token.id(), token, EntityHash::of);
            tokenIds = with(tokenIds, token.user(), of(tokenIds, token.user()).plus(token.id()));
        }
        return this;
    }

    public AccessEdit put(AccessRule rule) {
        TreePSet<AccessRule> own = of(rules, rule.user());
        if (!own.contains(rule)) {
            rules = with(rules, rule.user(), own.plus(rule));
            indexSpelling(rule.user());
            ruleCount++;
            entriesHash += EntityHash.of(rule);
            changed = true;
        }
        return this;
    }

    /** {@link Quota#none} removes the user's quota. */
    public AccessEdit put(Quota quota) {
        quotas = replace(quotas, quota.key(), quota.equals(quota.withoutLimits()) ? null : quota, EntityHash::of);
        indexSpelling(quota.user());
        return this;
    }

    /** Removes the entry with its tokens. */
    public AccessEdit removeUser(String name) {
        of(tokenIds, name).forEach(this::removeToken);
        users = replace(users, name, null, EntityHash::of);
        indexSpelling(name);
        return this;
    }

    public AccessEdit removeToken(String id) {
        ApiToken token = tokens.get(id);
        if (token != null) {
            tokens = replace(tokens, id, null, EntityHash::of);
            tokenIds = with(tokenIds, token.user(), of(tokenIds, token.user()).minus(id));
        }
        return this;
    }

    public AccessEdit remove(AccessRule rule) {
        TreePSet<AccessRule> own = of(rules, rule.user());
        if (own.contains(rule)) {
            rules = with(rules, rule.user(), own.minus(rule));
            indexSpelling(rule.user());
            ruleCount--;
            entriesHash -= EntityHash.of(rule);
            changed = true;
        }
        return this;
    }

    /** Whether the mode, a user, a token, a rule or a quota was changed. */
    public boolean changed() {
        return changed;
    }

    /** The result, with that access index. */
    public AccessImage image(long index) {
        return new AccessImage(index, this);
    }

    /** An email address is indexed while it has an entry, an ACL or a quota. */
    private void indexSpelling(String name) {
        if (UserNames.isEmailAddress(name)) {
            // The quotas of a user are adjacent, and no other key sorts between the name and them.
            Map.Entry<String, Quota> first = quotas.ceilingEntry(name);
            boolean used = users.containsKey(name)
                    || rules.containsKey(name)
                    || (first != null && first.getValue().user().equals(name));
            TreePSet<String> known = of(spellings, name);
            spellings = with(spellings, name, used ? known.plus(name) : known.minus(name));
        }
    }

    private <T> TreePMap<String, T> replace(
            TreePMap<String, T> map, String key, @Nullable T next, ToLongFunction<T> hash) {
        T old = map.get(key);
        changed |= !Objects.equals(old, next);
        entriesHash += (next == null ? 0 : hash.applyAsLong(next)) - (old == null ? 0 : hash.applyAsLong(old));
        return next == null ? map.minus(key) : map.plus(key, next);
    }

    private static <T extends Comparable<T>> TreePSet<T> of(TreePMap<String, TreePSet<T>> byUser, String user) {
        return byUser.getOrDefault(user, TreePSet.<T>empty());
    }

    private static <T> TreePMap<String, TreePSet<T>> with(
            TreePMap<String, TreePSet<T>> byUser, String user, TreePSet<T> own) {
        return own.isEmpty() ? byUser.minus(user) : byUser.plus(user, own);
    }
}
