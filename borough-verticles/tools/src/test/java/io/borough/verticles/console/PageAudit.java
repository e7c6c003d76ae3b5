package io.borough.verticles.console;

import io.borough.verticles.kit.browser.Browser;
import java.util.ArrayList;
import java.util.List;

/** Finds what would keep somebody from using the shown page: with a screen reader, a small screen or weak eyes. */
public final class PageAudit {
  private static final String FLAWS = """
      const flaws = []
      const all = selector => [...document.querySelectorAll(selector)].filter(each => each.checkVisibility())
      if (document.documentElement.scrollWidth > document.documentElement.clientWidth) flaws.push('scrolls sideways')
      if (all('h1').length !== 1 || all('main').length !== 1) flaws.push('has not one title and one main part')
      const ids = [...document.querySelectorAll('[id]')].map(each => each.id)
      if (new Set(ids).size < ids.length) flaws.push('has an id twice')
      const channels = color => color.match(/[\\d.]+/g).map(Number)
      const luminance = color => channels(color).slice(0, 3).map(each => each / 255)
        .map(each => each <= 0.04045 ? each / 12.92 : ((each + 0.055) / 1.055) ** 2.4)
        .reduce((sum, each, i) => sum + each * [0.2126, 0.7152, 0.0722][i], 0.05)
      const behind = element => channels(getComputedStyle(element).backgroundColor)[3] === 0
        ? behind(element.parentElement) : getComputedStyle(element).backgroundColor
      for (const element of all('body :not(svg *)')) {
        if ([...element.childNodes].some(node => node.nodeType === Node.TEXT_NODE && node.data.trim())) {
          const ratio = luminance(getComputedStyle(element).color) / luminance(behind(element))
          if (Math.max(ratio, 1 / ratio) < 4.5) flaws.push('has too little contrast in ' + element.outerHTML)
        }
      }
      return flaws""";

  private PageAudit() {}

  /** Returns the flaws of the page at 1,280 and 400 pixels in both themes. */
  public static List<String> flaws(Browser browser, ConsoleUser user, String name) {
    List<String> flaws = new ArrayList<>();
    browser.unnamedControls().forEach(role -> flaws.add(name + " has a " + role + " without a name"));
    for (int width : List.of(400, 1_280)) {
      browser.resize(width, 900);
      for (boolean dark : List.of(true, false)) {
        browser.preferDark(dark);
        String variant = name + "-" + width + (dark ? "-dark" : "-light");
        user.strings(FLAWS).forEach(flaw -> flaws.add(variant + " " + flaw));
        if (Boolean.getBoolean("borough.screenshots")) {
          browser.resize(width, browser.script("return document.body.scrollHeight", Long.class).intValue());
          browser.script("return new Promise(drawn => setTimeout(() => drawn(), 200))", Void.class);
          browser.screenshot("console-" + variant);
          browser.resize(width, 900);
        }
      }
    }
    return flaws;
  }
}
