package io.thalweg.cli.acl;

import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.rule.PatternType;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.access.rule.ResourceType;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a resource as errors and the audit log name it: {@code topic:orders}, {@code cluster}. */
final class ResourceConverter implements ITypeConverter<Resource> {
    @Override
    public Resource convert(String text) {
        if (text.equals("cluster")) {
            return Resource.cluster();
        }
        for (ResourceType type : ResourceType.values()) {
            String start = Words.of(type) + ":";
            if (type != ResourceType.CLUSTER && text.startsWith(start) && !text.equals(start)) {
                return new Resource(type, PatternType.LITERAL, text.substring(start.length()));
            }
        }
        throw new TypeConversionException("'" + text + "' is not a valid resource; expected topic:NAME,"
                + " group:NAME, transactional-id:NAME or cluster");
    }
}
