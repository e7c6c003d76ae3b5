package cash;

import io.vertx.codegen.annotations.ProxyGen;
import io.vertx.core.Future;

/** A till that adds up what is paid, and returns the total. */
// snippet: proxy-interface
@ProxyGen
public interface Till {
  Future<Long> add(long cents);
}
// end
