"""The steps of SchemaRegistryClientsIT with confluent-kafka's serializers."""
import sys
from pathlib import Path

from confluent_kafka import DeserializingConsumer, SerializingProducer, TopicPartition
from confluent_kafka.error import ValueSerializationError
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

bootstrap, url, topic, schema_format, directory, step = sys.argv[1:]
registry = SchemaRegistryClient({"url": url})


def text(version):
    return Path(directory, f"v{version}").read_text()


def message_class(version):
    pool = descriptor_pool.DescriptorPool()
    for file in descriptor_pb2.FileDescriptorSet.FromString(Path(directory, f"v{version}.descriptors").read_bytes()).file:
        pool.AddSerializedFile(file.SerializeToString())
    return message_factory.MessageFactory(pool).GetPrototype(pool.FindMessageTypeByName("hr.Employee"))


def send(version, **employee):
    employee["address"] = {"city": "Zürich"}
    if schema_format == "PROTOBUF":
        employee = message_class(version)(**employee)
        serializer = ProtobufSerializer(type(employee), registry)
    else:
        serializer_class = AvroSerializer if schema_format == "AVRO" else JSONSerializer
        serializer = serializer_class(schema_str=text(version), schema_registry_client=registry)
    producer = SerializingProducer({"bootstrap.servers": bootstrap, "value.serializer": serializer})
    producer.produce(topic, value=employee)
    producer.flush()


def write():
    send(1, name="Bo")
    send(2, name="Cy", team="ops")
    try:
        send(3, name=3)
    except ValueSerializationError as error:
        print(error)


def read():
    deserializer = {
        "AVRO": lambda: AvroDeserializer(schema_str=text(2), schema_registry_client=registry),
        "JSON": lambda: JSONDeserializer(text(2)),
        "PROTOBUF": lambda: ProtobufDeserializer(message_class(2)),
    }[schema_format]()
    consumer = DeserializingConsumer(
        {"bootstrap.servers": bootstrap, "group.id": topic, "value.deserializer": deserializer})
    consumer.assign([TopicPartition(topic, 0, 0)])
    for _ in range(4):
        employee = consumer.poll().value()
        if schema_format == "PROTOBUF":
            employee = json_format.MessageToDict(employee)
        print(employee["name"], employee["address"]["city"], employee.get("team", ""), sep=",")
    consumer.close()


{"write": write, "read": read}[step]()
