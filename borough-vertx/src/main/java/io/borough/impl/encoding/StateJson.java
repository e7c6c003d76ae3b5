package io.borough.impl.encoding;

import io.borough.codec.Codec;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.codec.KeptValue;
import io.borough.impl.codec.PartsReader;
import io.borough.impl.exact.ExactValues;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Type;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/** The JSON codec of declared state, which keeps the parsed form of what it writes. Thread: any. */
final class StateJson<T> implements Codecs.Typed<T>, KeptValue.Source<T> {
  private static final int KEPT_BYTES = 250; // the objects that hold a value's parts

  private final Type type;
  private final Function<T, Buffer> write;
  private final Codec<T> plain;

  StateJson(Type type, Function<T, Buffer> write) {
    this.type = type;
    this.write = write;
    this.plain = codecFor(null);
  }

  @Override
  public Type type() {
    return type;
  }

  @Override
  public String contentType() {
    return ContentTypes.JSON;
  }

  @Override
  public Buffer encode(T value) {
    return plain.encode(value);
  }

  @Override
  public Buffer encode(T value, Consumer<KeptValue> parsed) {
    return codecFor(parsed).encode(value);
  }

  @Override
  public Buffer encodeUnchecked(T value) {
    return write.apply(Objects.requireNonNull(value, "value"));
  }

  @Override
  public T decode(Buffer bytes) {
    return plain.decode(bytes);
  }

  @Override
  public KeptValue parse(Buffer bytes) {
    PartsReader reader = bytes.length() > KeptValue.MAX_BYTES ? null : JacksonObjects.partsReader(type);
    if (reader == null || !reader.hasShape()) {
      return null;
    }
    Object parts = reader.parse(bytes.getBytes());
    return new KeptValue(reader, parts,
        KEPT_BYTES + (parts == null ? 0 : 2L * bytes.length() + BodyCodec.treeBytes(bytes)));
  }

  @Override
  public boolean owns(KeptValue kept) {
    return kept.reader().reads(type, JsonMappers.current());
  }

  @Override
  @SuppressWarnings("unchecked") // the reader is for this codec's type
  public T build(KeptValue kept) {
    return kept.parts() == null ? null : (T) kept.reader().build(kept.parts());
  }

  /** Takes null when nobody keeps the parsed form. */
  private Codec<T> codecFor(Consumer<KeptValue> parsed) {
    return Codecs.json(type, value -> writeChecked(value, parsed), text -> JacksonObjects.fromUnseen(text, type));
  }

  private Buffer writeChecked(T value, Consumer<KeptValue> parsed) {
    Buffer text = write.apply(value);
    if (text.length() == 4 && text.toString().equals("null")) {
      throw new IllegalArgumentException("JSON null has no value");
    }
    KeptValue kept = parsed == null ? null : parse(text);
    ExactValues.of(type).requireAndRead(value, () -> {
      T built = kept == null ? null : build(kept);
      return built != null ? built : JacksonObjects.fromStored(text, type);
    });
    if (kept != null) {
      parsed.accept(kept);
    }
    return text;
  }
}
