package io.thalweg.spring.autoconfigure;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.BeanExpressionResolver;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.expression.StandardBeanExpressionResolver;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.env.Environment;

/** Resolves the text in the annotations of one bean: first the placeholders, then the SpEL expressions. */
final class Attributes {
    private static final Pattern ONE_PLACEHOLDER = Pattern.compile("\\$\\{([^${}:]+)(:[^{}]*)?}");
    private static final Pattern TOPIC = Pattern.compile("[A-Za-z0-9._-]{1,249}");

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private final BeanExpressionContext expressions;

    Attributes(ConfigurableListableBeanFactory beans, Environment environment, Object bean) {
        this.beans = beans;
        this.environment = environment;
        // An expression finds names that are not beans in a scope. This one is the name that Spring Kafka has.
        this.expressions = new BeanExpressionContext(beans, new SimpleThreadScope() {
            @Override
            public @Nullable Object resolveContextualObject(String key) {
                return key.equals("__listener") ? bean : null;
            }
        });
    }

    /** Returns the value of an attribute, or nothing if the text resolves to null or to blanks. */
    <T> Optional<T> value(String attribute, @Nullable String text, Class<T> type) {
        Object value = text == null ? null : evaluate(attribute, text);
        if (value instanceof Iterable || value instanceof Object[]) {
            throw new IllegalArgumentException(attribute + " takes one value, but " + text + " is a list");
        }
        Object plain = value instanceof String string ? string.strip() : value;
        if (plain == null || plain.equals("")) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(
                    ApplicationConversionService.getSharedInstance().convert(plain, type));
        } catch (ConversionException e) {
            throw new IllegalArgumentException(
                    attribute + " is '" + plain + "', which is not a valid " + type.getSimpleName(), e);
        }
    }

    Optional<String> topic(String attribute, @Nullable String text) {
        return value(attribute, text, String.class).map(name -> requireTopic(attribute, name));
    }

    List<String> topics(String... entries) {
        List<String> topics = Stream.of(entries)
                .flatMap(entry -> names(entry, listOrValue(entry)))
                .map(name -> requireTopic("topics", name))
                .distinct()
                .toList();
        if (topics.isEmpty()) {
            throw new IllegalArgumentException("topics is empty; name at least one topic");
        }
        return topics;
    }

    /** A YAML list has only indexed properties, which a placeholder does not find. */
    private @Nullable Object listOrValue(String entry) {
        Matcher placeholder = ONE_PLACEHOLDER.matcher(entry);
        if (!placeholder.matches()
                || environment.containsProperty(placeholder.group(1))
                || !environment.containsProperty(placeholder.group(1) + "[0]")) {
            return evaluate("topics", entry);
        }
        List<Object> items = new ArrayList<>();
        while (environment.containsProperty(placeholder.group(1) + "[" + items.size() + "]")) {
            items.add(evaluate("topics", "${" + placeholder.group(1) + "[" + items.size() + "]}"));
        }
        return items;
    }

    private static Stream<String> names(String entry, @Nullable Object value) {
        if (value instanceof String text) {
            return Stream.of(text.split(",")).map(String::strip);
        } else if (value instanceof Object[] array) {
            return names(entry, Arrays.asList(array));
        } else if (value instanceof Iterable<?> items) {
            return StreamSupport.stream(items.spliterator(), false).flatMap(item -> names(entry, item));
        }
        throw new IllegalArgumentException("topics takes strings, but " + entry + " yields " + value);
    }

    private static String requireTopic(String attribute, String name) {
        if (!TOPIC.matcher(name).matches()) {
            throw new IllegalArgumentException(attribute + " has '" + name
                    + "', which is not a topic name; use 1 to 249 letters, digits, dots, underscores and dashes");
        }
        return name;
    }

    private @Nullable Object evaluate(String attribute, String text) {
        String embedded = Objects.requireNonNullElse(beans.resolveEmbeddedValue(text), "");
        String resolved = environment.resolveRequiredPlaceholders(embedded);
        BeanExpressionResolver resolver = beans.getBeanExpressionResolver();
        try {
            return Objects.requireNonNullElseGet(resolver, StandardBeanExpressionResolver::new)
                    .evaluate(resolved, expressions);
        } catch (BeansException e) {
            throw new IllegalArgumentException(
                    attribute + " has the expression " + resolved + ", which failed: "
                            + e.getMostSpecificCause().getMessage(),
                    e);
        }
    }
}
