package io.borough.impl.view;

import io.borough.KeyRange;
import io.borough.ViewFunction;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.PartitionHash;
import io.vertx.core.buffer.Buffer;
import java.util.regex.Pattern;

/** What an application has declared on this node. */
record ViewDeclaration(String name, int version, ViewScope scope, ViewFunction function) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]{0,63}");

  /** Checks the arguments of {@code Borough.view}. */
  static ViewDeclaration of(String name, int version, String partitions, ViewFunction function) {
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
    return new ViewDeclaration(name, version, new ViewScope(partitions, keys), function);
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
