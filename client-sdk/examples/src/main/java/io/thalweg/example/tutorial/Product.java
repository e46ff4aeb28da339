package io.thalweg.example.tutorial;

/** A value of the topic "products". Its key is the product number. */
public record Product(String name, long priceCents) {}
