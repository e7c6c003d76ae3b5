package io.borough.verticles.logging;

import org.slf4j.Logger;
import org.slf4j.helpers.SubstituteLogger;

/**
 * The logger of Ratis's replicas, with one routine warning at INFO: that a request of an older term was refused. Any
 * transfer of a leadership may cross the old leader's last heartbeat. A level would also hide the warnings that matter,
 * such as that of a lost majority. Thread: any.
 */
final class DivisionLogger extends SubstituteLogger {
  static final String NAME = "org.apache.ratis.server.RaftServer$Division";
  static final String OLDER_TERM = "{}: Failed to recognize {} as leader for {} since peerTerm = {} < currentTerm = {}";

  DivisionLogger(Logger delegate) {
    super(NAME, null, true);
    setDelegate(delegate);
  }

  @Override
  public void warn(String format, Object... arguments) {
    if (OLDER_TERM.equals(format)) {
      info(format, arguments);
    } else {
      super.warn(format, arguments);
    }
  }
}
