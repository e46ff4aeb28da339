// A record as the Java library of Avro writes it for `AvroSerde`.
export const AVRO_SCHEMA = `{"type": "record", "name": "Order", "namespace": "shop", "doc": "a } in text", "fields": [
  {"name": "id", "type": "long"},
  {"name": "city", "type": ["null", "string"], "default": null},
  {"name": "state", "type": {"type": "enum", "name": "State", "symbols": ["PLACED", "PAID"]}},
  {"name": "total", "type": {"type": "fixed", "name": "money.Sum", "size": 2, "logicalType": "decimal",
    "precision": 4, "scale": 2}},
  {"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}},
  {"name": "weights", "type": {"type": "map", "values": {"type": "array", "items": "float"}}},
  {"name": "gift", "type": "boolean"},
  {"name": "before", "type": ["null", "Order"]}]}`;

export const AVRO_BASE64 = "wwFGEIkBgk+DQP7//////////wECDlrDvHJpY2gC//uOgILiiNKjBgICYQTNzMw9AAAAQAAAAQA=";
