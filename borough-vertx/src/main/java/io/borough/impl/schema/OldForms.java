package io.borough.impl.schema;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.codec.Codec;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.error.Failures;
import io.borough.impl.schema.WaivedChanges.Rewrite;
import io.borough.impl.service.ActorCalls.DeclaredState;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * Recognizes the entries that a deployment would misread, because they have the form of another version. A start
 * cannot know which changes a migration converts, so migrations and views ask this class. Thread: any.
 */
public final class OldForms {
  /** Of code that no change concerns. */
  public static final OldForms NONE = new OldForms(List.of(), ActorSchema.EMPTY, List.of());

  private final ActorSchema now;
  private final WaivedChanges changes;
  private final List<DeclaredState> changed;

  /**
   * Compares schemas, which does not belong on an event loop.
   *
   * @param history in the order of their deployments
   * @param state the declarations of the deployment's schema
   */
  public OldForms(List<ActorSchema> history, ActorSchema now, List<DeclaredState> state) {
    this.now = now;
    this.changes = new WaivedChanges(history, now, state);
    this.changed = state.stream().filter(each -> changes.concerns(WaivedChanges.keyOf(each))).toList();
  }

  /** Returns the stored key of a value, or those of a table's rows. */
  public static KeyRange rangeOf(DeclaredState state) {
    Buffer key = state.storedKey();
    return state.keys() == null ? KeyRange.all().gte(key).lte(key) : KeyRange.prefix(key);
  }

  /** Returns the values and tables whose entries may have another form. */
  public List<DeclaredState> changed() {
    return changed;
  }

  /** Returns the changes that no decoding shows, for a partition whose migrations began at a version. */
  public List<Rewrite> rewrites(int origin) {
    return changes.rewrites(origin);
  }

  /** Returns why an entry of a {@link #changed} value or table cannot be served, with the remedy; or null. */
  public String problemOf(DeclaredState state, Entry entry) {
    Buffer key = entry.key().getBuffer(state.storedKey().length(), entry.key().length());
    String problem;
    try {
      if (state.keys() != null) {
        state.keys().decode(key.copy());
      }
      StateCodecs.decodeDeclared(state.values(), entry.value().copy());
      problem = lossesOf(state, entry.value()).stream()
          .filter(loss -> !readsItself(state.values(), entry.value(), jsonOf(state, entry.value()), loss))
          .map(loss -> loss + ". " + loss.remedy() + ". Or convert it in migrateState").findFirst().orElse(null);
    } catch (RuntimeException e) { // also anything that a user's codec throws
      problem = "it cannot be decoded: " + Failures.messageOf(e) + ". Convert it in migrateState";
    }
    return problem == null ? null
        : state + (state.keys() == null ? "" : ", at " + StateCodecs.describeKey(state.keys(), key)) + ": " + problem;
  }

  /** Returns whether a class takes a lost value in a way that its shape does not show, as by {@code @JsonAnySetter}. */
  static boolean readsItself(Codec<?> codec, Buffer value, StoredJson json, Loss loss) {
    Buffer whole = rewritten(codec, value);
    return !loss.merged() && whole != null && whole.equals(rewritten(codec, value))
        && !whole.equals(rewritten(codec, json.change(loss, false)));
  }

  /** Returns what a codec writes of a value that it has read, or null if it fails. */
  static <T> Buffer rewritten(Codec<T> codec, Buffer value) {
    return tryOn(value, bytes -> codec.encode(StateCodecs.decodeDeclared(codec, bytes)));
  }

  private List<Loss> lossesOf(DeclaredState state, Buffer value) {
    return now.types().isEmpty() ? List.of() : jsonOf(state, value).losses(changes.renamings());
  }

  private StoredJson jsonOf(DeclaredState state, Buffer value) {
    return new StoredJson(now, state.keys() == null ? now.values().get(state.name())
        : now.tables().get(state.name()).values(), value);
  }

  /** Returns the changes that a migration skips by reading an entry in a type that loses a moved field. */
  public List<Rewrite> skippedBy(Codec<?> codec, Entry entry, int origin) {
    return rewrites(origin).stream().filter(each -> each.harms() != null && each.isOf(entry.key())
            && each.harms().test(entry))
        .filter(each -> {
          Buffer read = rewritten(codec, entry.value().copy()); // in the previous type it still has the old form
          return read != null && !each.harms().test(new Entry(entry.key(), read, entry.revision()));
        })
        .map(each -> new Rewrite(each.key(), List.of(), each.problem() + ", and a migration has read it in the new"
            + " type", null)).toList();
  }

  /** Returns what any codec loses of a value. */
  public List<Loss> lossesBy(Codec<?> codec, Buffer value) {
    ActorSchema reader = changed.isEmpty() ? ActorSchema.EMPTY : RowShapes.readerOf(codec);
    return reader.types().isEmpty() ? List.of()
        : new StoredJson(reader, reader.values().get(ActorSchemas.ONLY_VALUE), value).losses(changes.renamings());
  }

  /**
   * Returns a loss of an entry that changes a function's result, or null. The function misreads the entry if it ignores
   * the lost value, and heeds that value under the name of its heirs.
   *
   * @param result of the function for the entry's value
   */
  public <R> Loss lossFor(Entry entry, R result, Function<Buffer, R> function) {
    for (DeclaredState state : changed) {
      if (rangeOf(state).contains(entry.key())) {
        for (Loss loss : lossesOf(state, entry.value())) {
          R without = tryOn(jsonOf(state, entry.value()).change(loss, false), function);
          R moved = tryOn(jsonOf(state, entry.value()).change(loss, true), function);
          if (Objects.equals(result, without) && moved != null && !moved.equals(result)) {
            return loss;
          }
        }
      }
    }
    return null;
  }

  /** Returns null when the function refuses the value, which no code has stored. */
  private static <R> R tryOn(Buffer value, Function<Buffer, R> function) {
    try {
      return function.apply(value);
    } catch (RuntimeException e) {
      return null;
    }
  }
}
