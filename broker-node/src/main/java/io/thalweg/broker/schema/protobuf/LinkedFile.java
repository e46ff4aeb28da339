package io.thalweg.broker.schema.protobuf;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.ExtensionRegistry;
import java.util.Set;

/**
 * A valid Protobuf file.
 *
 * @param extensions the custom options that the file and its imports define
 * @param explicitMapEntries the messages that the text declares with {@code option map_entry}, by full name
 */
record LinkedFile(FileDescriptor descriptor, ExtensionRegistry extensions, Set<String> explicitMapEntries) {}
