/**
 * Checks the fields of JSON objects against their classes while Jackson reads them: none may seem renamed, and what
 * comes from outside must be complete. Needs jackson-databind, except for {@code JsonReading} and {@code NullRule}.
 *
 * <p>Threads: any. Start reading at {@code JsonReading}.
 */
package io.borough.impl.codec.fields;
