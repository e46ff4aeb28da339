package io.thalweg.broker.kafka.admin;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.admin.config.ConfigChanges;
import io.thalweg.broker.kafka.share.ShareCalls;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerRates;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicDefaults;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.AlterBrokerRatesRequest;
import io.thalweg.proto.v1.AlterTopicDefaultsRequest;
import io.thalweg.proto.v1.AlterTopicRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.AlterConfigsRequestData;
import thalweg.shaded.kafka.common.message.AlterConfigsResponseData;
import thalweg.shaded.kafka.common.message.IncrementalAlterConfigsRequestData;
import thalweg.shaded.kafka.common.message.IncrementalAlterConfigsResponseData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.Errors;

/** IncrementalAlterConfigs, and AlterConfigs, which sets back whatever it does not name. */
final class AlterConfigsApi {

    private static final byte SET = 0;
    private static final byte DELETE = 1;
    private static final byte APPEND = 2;
    private static final byte SUBTRACT = 3;

    private record Edit(
            byte operation, String name, @Nullable String value) {}

    private record Alteration(ConfigResource resource, List<Edit> edits, boolean deletesOthers) {}

    /** The edits of a resource that has no lists. */
    private record Changes(Map<String, String> set, Set<String> unset) {
        /** @param listError the error for an attempt to append or subtract */
        static Changes of(Alteration wanted, Errors listError) {
            Map<String, String> set = new TreeMap<>();
            Set<String> unset = new TreeSet<>();
            for (Edit edit : wanted.edits()) {
                String value = edit.value();
                if (set.containsKey(edit.name()) || unset.contains(edit.name())) {
                    throw Errors.INVALID_REQUEST.exception("The setting '" + edit.name() + "' is specified twice.");
                } else if (edit.operation() == DELETE) {
                    unset.add(edit.name());
                } else if (value == null) {
                    throw Errors.INVALID_REQUEST.exception("A setting has no value. To reset a setting, delete it.");
                } else if (edit.operation() == SET) {
                    set.put(edit.name(), value);
                } else {
                    throw listError.exception("The setting '" + edit.name() + "' can only be set or deleted.");
                }
            }
            return new Changes(set, unset);
        }
    }

    private record Altered(ConfigResource resource, ItemError error) {}

    private final KafkaParts parts;
    private final GroupConfigs groups;
    private final LoggerConfigs loggers;

    AlterConfigsApi(KafkaParts parts, GroupConfigs groups, LoggerConfigs loggers) {
        this.parts = parts;
        this.groups = groups;
        this.loggers = loggers;
    }

    CompletableFuture<AlterConfigsResponseData> replace(AlterConfigsRequestData request, KafkaCall call) {
        List<Alteration> wanted = request.resources().stream()
                .map(resource -> new Alteration(
                        new ConfigResource(resource.resourceType(), resource.resourceName()),
                        resource.configs().stream()
                                .map(config ->
                                        new Edit(config.value() == null ? DELETE : SET, config.name(), config.value()))
                                .toList(),
                        true))
                .toList();
        return alter(wanted, request.validateOnly(), call)
                .thenApply(all -> new AlterConfigsResponseData()
                        .setResponses(
                                all.stream().map(AlterConfigsApi::replaced).toList()));
    }

    CompletableFuture<IncrementalAlterConfigsResponseData> edit(
            IncrementalAlterConfigsRequestData request, KafkaCall call) {
        List<Alteration> wanted = request.resources().stream()
                .map(resource -> new Alteration(
                        new ConfigResource(resource.resourceType(), resource.resourceName()),
                        resource.configs().stream()
                                .map(config -> new Edit(config.configOperation(), config.name(), config.value()))
                                .toList(),
                        false))
                .toList();
        return alter(wanted, request.validateOnly(), call)
                .thenApply(all -> new IncrementalAlterConfigsResponseData()
                        .setResponses(all.stream().map(AlterConfigsApi::edited).toList()));
    }

    private CompletableFuture<List<Altered>> alter(List<Alteration> wanted, boolean validateOnly, KafkaCall call) {
        Items<Alteration, Void, Altered> resources = Items.of(
                parts,
                each -> alter(each, validateOnly, call),
                (each, none, problem) ->
                        new Altered(each.resource(), each.resource().error(problem)));
        return resources.run(wanted, Alteration::resource);
    }

    private CompletableFuture<Void> alter(Alteration wanted, boolean validateOnly, KafkaCall call)
            throws RejectedException {
        if (wanted.resource().isGroup()) {
            return alterGroup(wanted, validateOnly, call);
        }
        wanted.resource().require(Operation.ALTER_CONFIGS, call);
        if (wanted.edits().stream().anyMatch(edit -> edit.operation() != DELETE && edit.value() == null)) {
            throw Errors.INVALID_REQUEST.exception("A setting has no value. To reset a setting, delete it.");
        }
        if (wanted.resource().isLogger()) {
            alterLoggers(wanted, validateOnly, call);
            return CompletableFuture.completedFuture(null);
        }
        if (!wanted.resource().isTopic()) {
            return alterBroker(wanted, validateOnly, call);
        }
        return parts.freshImages().next().thenCompose(image -> {
            try {
                AlterTopicRequest change = change(image, wanted, validateOnly);
                return parts.nativeCalls()
                        .call(call, AdminServiceGrpc.getAlterTopicMethod(), change)
                        .thenAccept(altered -> {});
            } catch (RejectedException e) {
                return CompletableFuture.failedFuture(e);
            }
        });
    }

    /** Only rates and topic defaults are ever set, so deleting any other setting succeeds. */
    private CompletableFuture<Void> alterBroker(Alteration wanted, boolean validateOnly, KafkaCall call) {
        var rates = AlterBrokerRatesRequest.newBuilder().setValidateOnly(validateOnly);
        var defaults = AlterTopicDefaultsRequest.newBuilder().setValidateOnly(validateOnly);
        boolean ofCluster = wanted.resource().name().isEmpty();
        if (!ofCluster) {
            wanted.resource().requireBroker(parts.self());
            rates.setBrokerId(parts.self().value());
        }
        Changes changes = Changes.of(wanted, Errors.INVALID_CONFIG);
        changes.set().forEach((name, value) -> {
            if (BrokerRates.NAMES.contains(name)) {
                rates.putSet(name, rate(name, value));
            } else {
                defaults.putSet(name, ConfigChanges.ofDefault(defaultedSetting(name, ofCluster), value));
            }
        });
        Predicate<String> deleted = name -> wanted.deletesOthers()
                ? !changes.set().containsKey(name)
                : changes.unset().contains(name);
        BrokerRates.NAMES.stream().filter(deleted).forEach(rates::addUnset);
        TopicDefaults.NAMES.stream()
                .map(TopicDefaults::brokerName)
                .filter(name -> ofCluster && deleted.test(name))
                .forEach(defaults::addUnset);
        if (defaults.getSetCount() + defaults.getUnsetCount() == 0) {
            return alterRates(rates.build(), call);
        }
        // The rates are valid wherever the defaults are, so a rejected request changes nothing.
        return parts.nativeCalls()
                .call(call, AdminServiceGrpc.getAlterTopicDefaultsMethod(), defaults.build())
                .thenCompose(altered -> rates.getSetCount() + rates.getUnsetCount() == 0
                        ? CompletableFuture.completedFuture(null)
                        : alterRates(rates.build(), call));
    }

    private CompletableFuture<Void> alterRates(AlterBrokerRatesRequest request, KafkaCall call) {
        return parts.nativeCalls()
                .call(call, AdminServiceGrpc.getAlterBrokerRatesMethod(), request)
                .thenAccept(altered -> {});
    }

    /** Returns the topic setting of which this broker setting is the default. */
    private static String defaultedSetting(String brokerName, boolean ofCluster) {
        String name = TopicDefaults.NAMES.stream()
                .filter(each -> TopicDefaults.brokerName(each).equals(brokerName))
                .findFirst()
                .orElseThrow(() -> Errors.INVALID_CONFIG.exception("Apart from replication rates and topic defaults,"
                        + " broker settings can be changed only in the broker's configuration file. The topic defaults are "
                        + TopicDefaults.NAMES.stream()
                                .map(TopicDefaults::brokerName)
                                .toList() + "."));
        if (!ofCluster) {
            throw Errors.INVALID_CONFIG.exception(
                    brokerName + " applies to the whole cluster. Set it with --entity-default instead of a broker id.");
        }
        return name;
    }

    private static long rate(String name, String value) {
        try {
            long rate = Long.parseLong(value.strip());
            if (rate < 0) {
                throw Errors.INVALID_CONFIG.exception(name + " must be at least 0, but is " + rate + ".");
            }
            return rate;
        } catch (NumberFormatException e) {
            throw Errors.INVALID_CONFIG.exception(name + " must be a number of bytes per second, not '" + value + "'.");
        }
    }

    private void alterLoggers(Alteration wanted, boolean validateOnly, KafkaCall call) {
        if (wanted.deletesOthers()) {
            throw Errors.INVALID_REQUEST.exception("Use IncrementalAlterConfigs to change log levels.");
        }
        wanted.resource().requireBroker(parts.self());
        Changes changes = Changes.of(wanted, Errors.INVALID_REQUEST);
        loggers.alter(
                wanted.resource().name(),
                changes.set(),
                changes.unset(),
                validateOnly,
                call.caller().actor());
    }

    private CompletableFuture<Void> alterGroup(Alteration wanted, boolean validateOnly, KafkaCall call) {
        GroupId group = ShareCalls.require(
                call.caller(), Operation.ALTER_CONFIGS, wanted.resource().name());
        Changes changes = Changes.of(wanted, Errors.INVALID_CONFIG);
        Map<String, String> set = changes.set();
        Set<String> unset = changes.unset();
        if (wanted.deletesOthers()) {
            ShareSettingCatalogue.ALL.forEach(setting -> unset.add(setting.name()));
            unset.removeAll(set.keySet());
        }
        ApiKeys api = wanted.deletesOthers() ? ApiKeys.ALTER_CONFIGS : ApiKeys.INCREMENTAL_ALTER_CONFIGS;
        return groups.alter(group, set, unset, validateOnly, api, call);
    }

    private static AlterTopicRequest change(ClusterImage image, Alteration wanted, boolean validateOnly)
            throws RejectedException {
        Topic topic = wanted.resource().topic(image);
        ConfigChanges changes = new ConfigChanges(topic.config(), ConfigResource.fewestReplicas(image, topic));
        for (Edit edit : wanted.edits()) {
            switch (edit.operation()) {
                case SET -> changes.set(edit.name(), edit.value());
                case DELETE -> changes.delete(edit.name());
                case APPEND -> changes.append(edit.name(), edit.value());
                case SUBTRACT -> changes.subtract(edit.name(), edit.value());
                default -> throw new RejectedException(Failure.invalid("Unknown operation " + edit.operation()));
            }
        }
        if (wanted.deletesOthers()) {
            changes.deleteOthers();
        }
        changes.checkTiering(image.tiering() != null);
        return AlterTopicRequest.newBuilder()
                .setName(topic.name())
                .putAllConfig(changes.changed())
                .addAllResetConfig(changes.reset())
                .setValidateOnly(validateOnly)
                .build();
    }

    private static AlterConfigsResponseData.AlterConfigsResourceResponse replaced(Altered done) {
        return new AlterConfigsResponseData.AlterConfigsResourceResponse()
                .setResourceType(done.resource().type())
                .setResourceName(done.resource().name())
                .setErrorCode(done.error().code())
                .setErrorMessage(done.error().message());
    }

    private static IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse edited(Altered done) {
        return new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                .setResourceType(done.resource().type())
                .setResourceName(done.resource().name())
                .setErrorCode(done.error().code())
                .setErrorMessage(done.error().message());
    }
}
