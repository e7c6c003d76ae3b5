package io.borough.impl.view;

import io.borough.impl.codec.ValueWarnings;
import io.borough.impl.schema.Loss;
import io.borough.impl.schema.RowShapes;
import io.borough.info.ViewInfo;
import io.vertx.core.buffer.Buffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Judges the reading of a row by a class that loses one of its fields. The bytes alone cannot tell a renaming from a
 * removal, so that is a warning. It is a refusal once the loss is <i>proven</i>: a view's function has given a value to
 * a field that the stored row of the same entry lacks. A row does not know its view, so a proof holds for the process.
 *
 * <p>Thread: any. Bound: the fields of the application's classes.
 */
final class MisreadRows {
  private static final String PROOF = " where the view's function has a value";
  private static final Pattern STATED_PROOF = Pattern.compile("(it has the field .+?)" + PROOF);
  private static final Set<String> PROVEN = ConcurrentHashMap.newKeySet(); // the sentences of the losses

  /** The failure of a reader whose loss is proven. */
  static final class Refusal extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    Refusal(String message) {
      super(message);
    }
  }

  private MisreadRows() {}

  /** Notes a proven loss, and returns the sentence by which a stuck view tells other processes of it. */
  static String prove(Loss loss) {
    PROVEN.add(loss.toString());
    return loss + PROOF;
  }

  /** Notes the proof in the failure of a stuck view, if it has one. The failure may be null. */
  static void learnFrom(ViewInfo.Failure failure) {
    Matcher stated = failure == null ? null : STATED_PROOF.matcher(failure.message());
    if (stated != null && stated.find()) {
      PROVEN.add(stated.group(1));
    }
  }

  /** Warns or throws when a class loses a part of a row's value. */
  static void check(Class<?> type, Buffer value) {
    Loss loss = RowShapes.lossOf(type, value);
    if (loss == null) {
      return;
    }
    String finding = "a view's row was made of another form of " + type.getSimpleName() + ": " + loss + ". "
        + loss.remedy() + ". Or raise the view's version, and read the view when that version is built.";
    if (PROVEN.contains(loss.toString())) {
      throw new Refusal(finding);
    }
    ValueWarnings.report(finding);
  }
}
