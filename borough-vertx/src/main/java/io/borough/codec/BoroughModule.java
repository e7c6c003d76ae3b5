package io.borough.codec;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.Module;
import io.borough.impl.codec.ExportedForms;

/**
 * Gives a mapper of Jackson 2 the JSON that Borough sends: for the classes of {@code java.time}, {@code Optional} and
 * its primitive kinds, and sealed types. A field that is declared as a {@code BigDecimal} is written as text, because a
 * clustered event bus would round a number.
 *
 * <pre>{@code
 * DatabindCodec.mapper().registerModule(new BoroughModule());
 * JsonObject json = JsonObject.mapFrom(new Bill(YearMonth.of(2031, 3), Optional.empty()));
 * }</pre>
 *
 * <p>Register it before the mapper's first use. A type that another module of the mapper handles keeps that module's
 * form. Borough itself does not need the registration, and has the same bytes and schemas with it.
 */
public final class BoroughModule extends Module {
  /** Creates the module. It needs jackson-databind, and no node. */
  public BoroughModule() {}

  @Override
  public String getModuleName() {
    return "Borough";
  }

  @Override
  public Version version() {
    return Version.unknownVersion();
  }

  @Override
  public void setupModule(SetupContext context) {
    ExportedForms.addTo(context);
  }
}
