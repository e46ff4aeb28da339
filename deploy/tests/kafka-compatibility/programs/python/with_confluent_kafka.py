"""The steps of the class RoundTrip with confluent-kafka, which is librdkafka."""
import sys

from confluent_kafka import Consumer, KafkaException, Producer
from confluent_kafka.admin import AdminClient, NewTopic

bootstrap, topic, *steps = sys.argv[1:]
servers = {"bootstrap.servers": bootstrap}


def create():
    admin = AdminClient(servers)
    admin.create_topics([NewTopic(topic, 3, 3)], operation_timeout=60)[topic].result()


def delivered(error, _record):
    if error:
        raise KafkaException(error)


def write(codec):
    producer = Producer({**servers, "enable.idempotence": True, "compression.type": codec})
    for i in range(100):
        producer.produce(topic, key=f"k{i}", value=f"{codec}-{i}-{'x' * 100}", headers={"codec": codec},
                         on_delivery=delivered)
    producer.flush()


def read(count):
    consumer = Consumer({**servers, "group.id": topic, "auto.offset.reset": "earliest", "enable.auto.commit": False,
                         "partition.assignment.strategy": "cooperative-sticky", "check.crcs": True})
    consumer.subscribe([topic])
    for _ in range(int(count)):
        record = consumer.poll()
        if record.error():
            raise KafkaException(record.error())
        print(record.key().decode(), record.value().decode(), "codec=" + dict(record.headers())["codec"].decode())
    consumer.commit(asynchronous=False)
    consumer.close()


for step in steps:
    name, *arguments = step.split(":")
    {"create": create, "write": write, "read": read}[name](*arguments)
