"""The steps of the class RoundTrip with kafka-python."""
import sys

from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer
from kafka.admin import NewTopic

bootstrap, topic, *steps = sys.argv[1:]
servers = bootstrap.split(",")


def create():
    admin = KafkaAdminClient(bootstrap_servers=servers)
    admin.create_topics([NewTopic(topic, 3, 3)])
    admin.close()


def write(codec):
    producer = KafkaProducer(bootstrap_servers=servers, acks="all", retries=10, max_in_flight_requests_per_connection=1,
                             compression_type=None if codec == "none" else codec)
    answers = [producer.send(topic, key=f"k{i}".encode(), value=f"{codec}-{i}-{'x' * 100}".encode(),
                             headers=[("codec", codec.encode())]) for i in range(100)]
    for answer in answers:
        answer.get()
    producer.close()


def read(count):
    consumer = KafkaConsumer(topic, bootstrap_servers=servers, group_id=topic, auto_offset_reset="earliest",
                             enable_auto_commit=False)
    for _, record in zip(range(int(count)), consumer):
        print(record.key.decode(), record.value.decode(), "codec=" + dict(record.headers)["codec"].decode())
    consumer.commit()
    consumer.close()


for step in steps:
    name, *arguments = step.split(":")
    {"create": create, "write": write, "read": read}[name](*arguments)
