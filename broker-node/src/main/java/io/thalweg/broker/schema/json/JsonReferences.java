package io.thalweg.broker.schema.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.networknt.schema.SpecificationVersion;
import io.thalweg.broker.schema.format.Deadline;
import io.thalweg.broker.schema.format.SchemaException;
import java.net.URI;
import java.net.URLDecoder;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Resolves every {@code $ref} among a schema and its references. An address is only a name, and is never opened. */
final class JsonReferences {

    /** A relative address is stored together with its base, so a long base would multiply the size of a schema. */
    private static final int MAX_ADDRESS_CHARS = 1_024;

    /** The address that relative ones are resolved against, and the schema that a fragment starts from. */
    private record Scope(String address, JsonNode resource, String idKeyword, Map<String, JsonNode> anchors) {}

    private record Link(JsonNode source, String reference, Scope scope) {}

    private final Deadline deadline;
    private final Map<String, Scope> byAddress = new HashMap<>();
    private final IdentityHashMap<JsonNode, Scope> indexed = new IdentityHashMap<>();
    private final IdentityHashMap<JsonNode, JsonNode> targets = new IdentityHashMap<>();
    private final Deque<Link> unresolved = new ArrayDeque<>();

    JsonReferences(JsonNode root, Map<String, String> references, Deadline deadline) {
        this.deadline = deadline;
        String rootAddress = addDocument("", root).address();
        references.forEach((name, text) -> {
            Scope scope = addDocument(withoutFragment(name), JsonText.readExactly(text));
            byAddress.putIfAbsent(absolute(rootAddress, withoutFragment(name)), scope);
        });
        while (!unresolved.isEmpty()) {
            resolve(unresolved.remove());
        }
    }

    /** Returns the schema that the {@code $ref} of this schema points to. */
    @Nullable
    JsonNode target(JsonNode schema) {
        return targets.get(schema);
    }

    /** Returns the document with this absolute address, or else with the longest relative name that ends it. */
    @Nullable
    JsonNode document(String address) {
        return byAddress.entrySet().stream()
                .filter(each -> ("/" + address).endsWith("/" + each.getKey().replaceFirst("^[./]*/", "")))
                .max(Comparator.comparingInt(each -> each.getKey().length()))
                .map(each -> each.getValue().resource())
                .orElse(null);
    }

    private Scope addDocument(String name, JsonNode document) {
        String idKeyword = MetaSchemas.draftOf(document) == SpecificationVersion.DRAFT_4 ? "id" : "$id";
        Scope named = new Scope(name, document, idKeyword, new HashMap<>());
        index(document, named);
        Scope scope = indexed.getOrDefault(document, named);
        byAddress.put(name, scope);
        return scope;
    }

    private void index(JsonNode schema, Scope outer) {
        deadline.check();
        if (!schema.isObject() || indexed.containsKey(schema)) {
            return;
        }
        Scope scope = scopeOf(schema, outer);
        indexed.put(schema, scope);
        for (String keyword : List.of(scope.idKeyword(), "$anchor", "$dynamicAnchor")) {
            String anchor = schema.path(keyword).asString("");
            scope.anchors().putIfAbsent(anchor.substring(anchor.indexOf('#') + 1), schema);
        }
        schema.forEachEntry((keyword, value) -> {
            if (Keywords.REFERENCES.contains(keyword)) {
                unresolved.add(new Link(schema, value.asString(), scope));
            } else if (Keywords.WITH_SCHEMAS.contains(keyword)) {
                Keywords.oneOrMany(value).forEach(child -> index(child, scope));
            } else if (Keywords.WITH_NAMED_SCHEMAS.contains(keyword) || Keywords.DEFINITIONS.contains(keyword)) {
                value.forEach(child -> index(child, scope));
            }
        });
    }

    private Scope scopeOf(JsonNode schema, Scope outer) {
        String id = withoutFragment(schema.path(outer.idKeyword()).asString(""));
        String address = absolute(outer.address(), id);
        if (address.equals(outer.address())) {
            return outer;
        }
        Scope scope = new Scope(address, schema, outer.idKeyword(), new HashMap<>());
        byAddress.putIfAbsent(address, scope);
        return scope;
    }

    private void resolve(Link link) {
        String address = withoutFragment(link.reference());
        Scope scope = address.isEmpty() ? link.scope() : find(link.scope().address(), address);
        String encoded = link.reference().substring(address.length()).replaceFirst("#", "");
        String fragment = URLDecoder.decode(encoded.replace("+", "%2B"), UTF_8);
        JsonNode target = fragment.isEmpty() || fragment.startsWith("/")
                ? scope.resource().at(fragment)
                : scope.anchors().get(fragment);
        if (target == null || !(target.isObject() || target.isBoolean())) {
            throw SchemaException.invalid("The $ref '" + link.reference() + "' does not point to a schema.");
        }
        targets.put(link.source(), target);
        // A pointer can lead below an unknown keyword, such as OpenAPI's "components".
        index(target, scope);
    }

    private Scope find(String base, String address) {
        String absolute = absolute(base, address);
        Scope known = byAddress.getOrDefault(absolute, byAddress.get(address));
        if (known != null) {
            return known;
        }
        String builtIn = MetaSchemas.text(absolute);
        if (builtIn == null) {
            throw SchemaException.invalid(
                    "The $ref '" + address + "' is not among the schema's references. The registry"
                            + " opens no URL or file: register that schema, and add a reference with this name.");
        }
        return addDocument(absolute, JsonText.readExactly(builtIn));
    }

    private static String absolute(String base, String address) {
        if (address.isEmpty()) {
            return base;
        }
        if (base.length() + address.length() > MAX_ADDRESS_CHARS) {
            throw SchemaException.invalid("An $id or $ref exceeds " + MAX_ADDRESS_CHARS + " characters: " + address);
        }
        try {
            return URI.create(base).resolve(address).toString();
        } catch (IllegalArgumentException notUri) {
            return address;
        }
    }

    private static String withoutFragment(String address) {
        int hash = address.indexOf('#');
        return hash < 0 ? address : address.substring(0, hash);
    }
}
