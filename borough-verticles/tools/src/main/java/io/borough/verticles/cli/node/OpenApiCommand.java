package io.borough.verticles.cli.node;

import io.borough.ServiceActor;
import io.borough.error.RejectedException;
import io.borough.impl.schema.OpenApiDocument;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.ExitCodes;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the OpenAPI document of a service. */
@Command(
    name = "openapi",
    mixinStandardHelpOptions = true,
    description = "Prints the OpenAPI 3.1 document of a typed service. Needs no node.")
public final class OpenApiCommand implements Callable<Integer> {
  private final Console console;

  @Parameters(paramLabel = "CLASS", description = "The service's interface, or the class of its actor.")
  private String name;

  @Option(names = "--classpath", paramLabel = "JARS",
      description = "The jars or directories that contain the class and its types, separated by ':'.")
  private String classPath = "";

  public OpenApiCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, CommandException {
    try {
      // Initialized as by a node, since that is where such a class registers its modules of Jackson.
      Class<?> type = Class.forName(name, true, HandlerClass.loaderOf(classPath));
      Class<?> service = ServiceActor.class.isAssignableFrom(type)
          ? ServiceActor.serviceOf(type.asSubclass(ServiceActor.class)) : type;
      console.print(OpenApiDocument.of(service, warning -> console.warn("openapi", warning)).encodePrettily() + "\n");
      return ExitCodes.DONE;
    } catch (ClassNotFoundException e) {
      throw new CommandException(ExitCodes.FAILED, name + " is not found; --classpath is \"" + classPath + "\"", e);
    } catch (LinkageError | TypeNotPresentException e) { // a missing class, or one compiled for a newer Java
      throw new CommandException(ExitCodes.FAILED, name + " " + HandlerClass.whyUnloadable(classPath, e), e);
    } catch (RejectedException | CommandException e) {
      throw new CommandException(ExitCodes.FAILED, e.getMessage(), e);
    }
  }
}
