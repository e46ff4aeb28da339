package io.thalweg.languages

import com.fasterxml.jackson.annotation.JsonSubTypes
import com.fasterxml.jackson.annotation.JsonTypeInfo

@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
@JsonSubTypes(JsonSubTypes.Type(Defaults::class))
sealed interface Event

data class Defaults(val customer: String = "", val cents: Long = 0, val isPaid: Boolean = false, val xAxis: Int = 0) :
    Event {
    val total: Long get() = 2 * cents
}

data class Mutable(var customer: String = "", var isPaid: Boolean = false, var xAxis: Int = 0)

data class Nested(val events: List<Event> = listOf(), val byName: Map<String, Mutable> = mapOf())

data class NullableFlag(val isPaid: Boolean? = null)

data class Required(val customer: String, val cents: Long)

data class RequiredFlag(val isPaid: Boolean, val xAxis: Int)

data class RequiredText(val eTag: String)

data class SomeDefaults(val customer: String, val cents: Long = 5)

@JvmInline
value class Cents(val amount: Long)

data class Wrapped(val cents: Cents = Cents(0), val customer: String = "")

fun wrapped(amount: Long) = Wrapped(Cents(amount), "ada")
