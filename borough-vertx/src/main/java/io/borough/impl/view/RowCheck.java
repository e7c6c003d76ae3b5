package io.borough.impl.view;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.ScanOptions;
import io.borough.ViewPage;
import io.borough.codec.Codec;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.error.Failures;
import io.borough.impl.schema.Loss;
import io.borough.impl.schema.RowShapes;
import io.borough.impl.spi.RowTypes;
import io.borough.impl.spi.RowTypes.Typed;
import io.borough.info.ViewInfo;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Finds that the classes of a view's rows have changed while its version has not. No declaration names them, so the
 * check has the function make some stored rows again, and reads these in the classes that it uses now.
 *
 * <p>Thread: the given context; the function runs on a worker.
 */
final class RowCheck {
  private static final int ROWS = 16; // of each end of the view
  private static final String MISREAD = "that its code would misread: ";

  private final Context context;
  private final ViewHost host;
  private final ViewDeclaration declared;
  private final ViewStore store;

  RowCheck(Context context, ViewHost host, ViewDeclaration declared) {
    this.context = context;
    this.host = host;
    this.declared = declared;
    this.store = new ViewStore(host, declared.name());
  }

  /** Checks the view as it is stored now, for code that has changed. */
  Future<ViewInfo.Failure> run() {
    return store.head().compose(head -> run(head, true)).otherwiseEmpty();
  }

  /**
   * Returns a row that the declared code misreads, or null. A row that cannot be read now proves nothing.
   *
   * @param changed whether the code is known to have changed. Rows of plain text, which only an enum could misread, are
   *     then made again too
   */
  Future<ViewInfo.Failure> run(ViewHead head, boolean changed) {
    return compareSample(head, changed, (row, made) -> {
      String misread = problemOf(row, made);
      return misread != null ? misread : OutdatedRows.problemOf(row, made);
    });
  }

  /** Returns whether the served rows are meant to be those of the declared function. */
  private boolean appliesTo(ViewHead head) {
    return head != null && !head.isBuilding() && head.version() == declared.version()
        && head.scope().equals(declared.scope()) && host.options().getSchemaCheck().refuses();
  }

  /** The check takes a stored row and those that the function now makes of its entry, and returns a problem or null. */
  private Future<ViewInfo.Failure> compareSample(ViewHead head, boolean alsoTexts,
      BiFunction<ViewPage.Row, List<Typed>, String> check) {
    if (!appliesTo(head)) {
      return Future.succeededFuture();
    }
    List<ViewPage.Row> rows = new ArrayList<>();
    return sample(head, false, rows).compose(first -> rows.size() < ROWS ? Future.succeededFuture()
            : sample(head, true, rows))
        .map(sampled -> !alsoTexts && rows.removeIf(RowCheck::isText))
        .compose(typed -> Future.all(rows.stream()
            .map(row -> host.partitions().apply(row.partition()).getEntry(row.sourceKey()).otherwiseEmpty()).toList()))
        .compose(sources -> rows.isEmpty() ? Future.<ViewInfo.Failure>succeededFuture()
            : context.executeBlocking(() -> compare(head, rows, sources.list(), check), false))
        .otherwiseEmpty();
  }

  /** Returns whether a row has no field, and no component or number in its key, that could have changed. */
  private static boolean isText(ViewPage.Row row) {
    return (row.value().length() == 0 || "{[".indexOf(row.value().getByte(0)) < 0)
        && row.key().toString().chars().noneMatch(each -> each < ' ' || each == '\uFFFD');
  }

  private Future<Boolean> sample(ViewHead head, boolean reverse, List<ViewPage.Row> into) {
    return store.scanWhile(new ScanOptions().setLimit(ROWS).setReverse(reverse)
        .setRange(ViewLayout.rows(head.builds().served(), KeyRange.all(), null, reverse)),
        stored -> into.add(ViewLayout.row(stored)));
  }

  private ViewInfo.Failure compare(ViewHead head, List<ViewPage.Row> rows, List<Entry> sources,
      BiFunction<ViewPage.Row, List<Typed>, String> check) {
    for (int i = 0; i < rows.size(); i++) {
      ViewPage.Row row = rows.get(i);
      Entry source = sources.get(i);
      List<Typed> made = source == null || !head.cursor().includes(row.partition(), source.revision()) ? List.of()
          : madeOf(row.partition(), source);
      String problem = check.apply(row, made);
      if (problem != null) {
        return new ViewInfo.Failure(row.partition(), row.sourceKey(), "the view " + declared.name() + " has a row "
            + problem + ". Give the view a version above " + declared.version() + ", and run \"borough migrate\" for"
            + " its partitions if their actors have a new version too.", 1);
      }
    }
    return null;
  }

  /** Returns no rows for an entry that the function refuses, such as one that is not migrated yet. */
  private List<Typed> madeOf(String partition, Entry source) {
    try {
      return RowTypes.of(() -> declared.function().rows(partition, source));
    } catch (RuntimeException e) {
      return List.of();
    }
  }

  private static String problemOf(ViewPage.Row stored, List<Typed> made) {
    boolean hasKey = made.stream().anyMatch(each -> each.row().key().equals(stored.key()));
    String ofKey = hasKey ? null : ofAll(made, each -> keyProblem(each, stored.key()));
    return ofKey != null ? ofKey : ofAll(candidatesFor(stored, made), each -> valueProblem(each, stored));
  }

  /** Returns the new rows that may take the place of a stored one. */
  private static List<Typed> candidatesFor(ViewPage.Row stored, List<Typed> made) {
    List<Typed> sameKey = made.stream().filter(each -> each.row().key().equals(stored.key())).toList();
    return sameKey.isEmpty() ? made : sameKey;
  }

  /** An entry may have rows of several classes, so a row is misread only if each of them misreads it. */
  private static String ofAll(List<Typed> made, Function<Typed, String> check) {
    List<String> problems = made.stream().map(check).toList();
    return problems.isEmpty() || problems.stream().anyMatch(Objects::isNull) ? null : problems.get(0);
  }

  private static String keyProblem(Typed made, Buffer stored) {
    Codec<?> codec = Codec.ordered(made.key());
    try {
      codec.decode(stored.copy());
    } catch (IllegalArgumentException e) {
      return "whose key is no " + made.key().getSimpleName() + ": " + Failures.messageOf(e);
    }
    return !made.key().isRecord() || !Arrays.equals(sorted(stored), sorted(made.row().key())) ? null
        : "whose key has its components in another order than " + StateCodecs.describeKey(codec, made.row().key());
  }

  private static byte[] sorted(Buffer key) {
    byte[] bytes = key.getBytes();
    Arrays.sort(bytes);
    return bytes;
  }

  /** A class that cannot read its own rows is not meant for reading. */
  private static String valueProblem(Typed made, ViewPage.Row stored) {
    ViewPage.Row own = new ViewPage.Row(made.row().key(), made.row().value(), stored.partition(), stored.sourceKey());
    String failure = failureOf(stored, made);
    return failure == null || failureOf(own, made) != null ? null : MISREAD + failure;
  }

  private static String failureOf(ViewPage.Row row, Typed made) {
    try {
      row.valueAs(made.value());
    } catch (IllegalArgumentException e) {
      return Failures.messageOf(e);
    }
    // valueAs lets two names of one field pass, and a renamed field of a class that ignores unknown ones.
    Loss loss = RowShapes.lossOf(made.value(), row.value());
    return loss == null ? null : loss.toString();
  }
}
