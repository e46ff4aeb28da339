package io.thalweg.example.tutorial;

/** A value of the topic "employees". Its key is the employee's login name. */
public record Employee(String name, String department) {}
