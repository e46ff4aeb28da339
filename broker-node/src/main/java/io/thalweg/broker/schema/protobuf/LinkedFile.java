package io.thalweg.broker.schema.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.ExtensionRegistry;
import java.util.List;
import java.util.function.Predicate;

/**
 * A valid Protobuf file.
 *
 * @param extensions the custom options that the file and its imports define
 * @param explicitEntries tests, by full name, whether the text declares a map entry with {@code option map_entry}
 */
record LinkedFile(FileDescriptor descriptor, ExtensionRegistry extensions, Predicate<String> explicitEntries) {

    LinkedFile withExplicitEntries(boolean explicit) {
        return new LinkedFile(descriptor, extensions, name -> explicit);
    }

    /** Whether the text declares the message. Message indexes count exactly those. */
    boolean declares(Descriptor message) {
        return !isEntry(message) || explicitEntries.test(message.getFullName());
    }

    /** Whether a map entry raises the index of another message. */
    boolean countsEntries() {
        return anyLevel(
                descriptor.getMessageTypes(),
                types -> types.stream()
                        .dropWhile(type -> !(isEntry(type) && declares(type)))
                        .anyMatch(type -> !isEntry(type)));
    }

    boolean hasMapBesideMessage() {
        return anyLevel(
                descriptor.getMessageTypes(),
                types -> types.stream().map(LinkedFile::isEntry).distinct().count() > 1);
    }

    private static boolean anyLevel(List<Descriptor> types, Predicate<List<Descriptor>> test) {
        return test.test(types) || types.stream().anyMatch(type -> anyLevel(type.getNestedTypes(), test));
    }

    private static boolean isEntry(Descriptor message) {
        return message.getOptions().getMapEntry();
    }
}
