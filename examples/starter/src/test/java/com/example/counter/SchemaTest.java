package com.example.counter;

import io.borough.junit5.BoroughSchema;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Fails for a change that would misread stored data, such as a renamed field, and names the remedy. */
class SchemaTest {
  @Test
  void theCodeReadsWhatItsPreviousVersionHasStored() {
    BoroughSchema.of(CounterActor::deploy).assertCompatibleWith(Path.of("schema.json"));
  }
}
