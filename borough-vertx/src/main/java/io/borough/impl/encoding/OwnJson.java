package io.borough.impl.encoding;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.util.LRUMap;
import io.borough.impl.codec.DataObjects;
import io.borough.impl.codec.Elements;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.exact.ReadableTypes;
import java.lang.reflect.Type;

/**
 * Decides which arguments and results of services are sent as the JSON that their {@link DataObjects} give themselves:
 * those that Jackson cannot read. Stored values never are.
 *
 * <p>Thread: any.
 */
final class OwnJson {
  private static final LRUMap<Question, Boolean> ANSWERS = new LRUMap<>(16, 2_000);

  private record Question(ObjectMapper mapper, Class<?> type, boolean written) {}

  private OwnJson() {}

  static boolean isUsedFor(Type type) {
    if (!DataObjects.isDeclared(type)) {
      return false;
    }
    // An object that Jackson reads keeps that form, even if Jackson cannot write it: callers have sent and stored it.
    Question question = new Question(JsonMappers.current(), Elements.classOf(type), DataObjects.isTextResult(type));
    Boolean answer = ANSWERS.get(question);
    if (answer == null) {
      answer = !ReadableTypes.isReadable(question.type, question.written);
      ANSWERS.put(question, answer);
    }
    return answer;
  }
}
