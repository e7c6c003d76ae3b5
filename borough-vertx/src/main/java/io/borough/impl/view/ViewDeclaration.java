package io.borough.impl.view;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.schema.Loss;
import io.borough.impl.schema.OldForms;
import io.borough.impl.spi.RangedViewFunction;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.PartitionHash;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/** What an application has declared on this node. */
record ViewDeclaration(String name, int version, ViewScope scope, ViewFunction function, SourceForms forms) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]{0,63}");

  /** Checks the arguments of {@code Borough.view}. */
  static ViewDeclaration of(String name, int version, String partitions, ViewFunction function, SourceForms forms) {
    requireName(name);
    KeyRange keys = function == null ? null : function.keys();
    if (version < 1) {
      throw invalid("the version of the view " + name + " is 1 or more, and not " + version);
    } else if (!NamePattern.isValid(partitions)
        || Buffer.buffer(partitions.replace("*", "")).length() > PartitionHash.MAX_NAME_BYTES) {
      throw invalid("the partitions of the view " + name + " are a name, or the beginning of names with * at the end");
    } else if (ViewLayout.isOfViews(partitions)) {
      throw invalid("the view " + name + " cannot follow the partitions of views");
    } else if (keys == null) {
      throw invalid("the function of the view " + name + ", or its range of keys, is null");
    }
    ViewScope scope = new ViewScope(partitions, keys, TotalsShape.of(name, function));
    return new ViewDeclaration(name, version, scope, function, forms);
  }

  /** Calls the function, and throws if it has misread an entry in the form of another version. Thread: a worker. */
  List<ViewRow> rows(String partition, Entry entry, OldForms known) {
    List<ViewRow> rows = function.rows(partition, entry);
    Loss loss = known.lossFor(entry, rows,
        value -> function.rows(partition, new Entry(entry.key(), value, entry.revision(), entry.expiresAt())));
    if (loss != null) {
      throw new IllegalStateException("the entry has the form of another version of its actors: " + loss
          + ". Finish the roll and run \"borough migrate\", or let the view's function read both forms. "
          + loss.remedy() + ".");
    }
    return rows;
  }

  /** Returns {@link RangedViewFunction#amounts}, or null for a view without totals. */
  Function<Buffer, List<Long>> amounts() {
    return function instanceof RangedViewFunction declared ? declared.amounts() : null;
  }

  static String requireName(String name) {
    if (!isName(name)) {
      throw invalid("a view's name has 1 to 64 ASCII letters, digits, '_', '.' or '-', and begins with a letter or a"
          + " digit");
    }
    return name;
  }

  static boolean isName(String text) {
    return text != null && NAME.matcher(text).matches();
  }

  static BoroughException invalid(String message) {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(message));
  }
}
