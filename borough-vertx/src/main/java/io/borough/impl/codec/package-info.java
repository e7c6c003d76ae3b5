/**
 * What the codecs share with services and schemas: Borough's JSON mapper with its rules for single values, and the
 * types of the event bus. Stored schemas count the serializers in the package of {@code JsonMappers} as a library's, so
 * those must stay beside that class.
 *
 * <p>Threads: any. Start reading at {@code JsonMappers}.
 */
package io.borough.impl.codec;
