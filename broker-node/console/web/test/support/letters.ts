// A dead letter as a listener writes it, in the input format of `thalweg produce --input json`.
export function letterOf(
  original: { topic: string; partition: number; offset: number; keyBase64?: string; key?: string; value: string },
  message: string,
) {
  const { topic, partition, offset, ...content } = original;
  const own = {
    topic,
    partition,
    offset,
    timestamp: 0,
    group: "shipping",
    reason: "handler",
    attempts: 3,
    exception: "java.lang.IllegalStateException",
    message,
    cause: "java.net.ConnectException: Connection refused",
    trace: `java.lang.IllegalStateException: ${message}\n\tat shop.Shipping.book(Shipping.java:42)\n\tat shop.Shipping.on(Shipping.java:17)\n`,
  };
  const headers = Object.entries(own).map(([name, value]) => ({ name: `thalweg.dead.${name}`, value: String(value) }));
  return { ...content, headers };
}
