/** The generated proxy of docs/guide/event-bus.md. The tests compile this package with Vert.x's code generator. */
// snippet: proxy-module
@ModuleGen(name = "cash", groupPackage = "cash")
package cash;
// end

import io.vertx.codegen.annotations.ModuleGen;
