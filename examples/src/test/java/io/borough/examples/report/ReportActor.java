package io.borough.examples.report;

import io.borough.KeyRange;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.TableDeclaration;
import io.borough.TaskFailure;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.examples.report.Reports.Author;
import java.time.Duration;

/** A report in its partition. */
final class ReportActor extends ServiceActor implements Report {
  // snippet: long-task-actor
  record Line(String text, int percent, boolean last) {}

  static final TableDeclaration<Integer, Line> LINES = TableDeclaration.of("lines", Integer.class, Line.class);

  private final Table<Integer, Line> lines = declareTable(LINES);
  private final Value<Integer> total = declareValue("total", Integer.class, 0);
  private final Value<Integer> written = declareValue("written", Integer.class, 0);
  private final Value<Boolean> running = declareValue("running", Boolean.class, false);

  @Override
  public void start(int count) {
    if (count < 1 || count > 10_000) {
      throw new HandlerException(400, "BAD_COUNT", "a report has 1 to 10,000 lines");
    } else if (total.get() == 0) {
      total.set(count);
      running.set(true);
      turn().runBlockingTask("write", Author.class, author -> author.write(count))
          .onSuccess(Report.class, Report::succeeded).onFailure(Report.class, Report::failed);
    } else if (total.get() != count) {
      throw new HandlerException(409, "OTHER_COUNT", "the report was started with another count");
    }
  }

  @Override
  public int written() {
    return written.get();
  }

  @Override
  public boolean append(int number, String text) {
    boolean isNext = running.get() && number == written.get();
    if (isNext) {
      written.set(number + 1);
      lines.put(number, line(text, false));
    }
    return isNext;
  }

  @Override
  public void succeeded() {
    end("done");
  }

  @Override
  public void failed(TaskFailure failure) {
    end("failed: " + failure.reason());
  }

  @Override
  public void forget() {
    turn().clear(KeyRange.all());
  }

  private void end(String outcome) {
    running.set(false);
    lines.put(written.get(), line(outcome, true));
    turn().setTimer("forget", Duration.ofDays(1), Report.class, Report::forget);
  }

  private Line line(String text, boolean last) {
    return new Line(text, 100 * written.get() / total.get(), last);
  }
  // end
}
