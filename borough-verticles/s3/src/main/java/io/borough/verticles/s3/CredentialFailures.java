package io.borough.verticles.s3;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.utils.SystemSetting;

/**
 * Says which sources of credentials are set up and have failed. The SDK's chain reports its sources only in one text,
 * which may have secrets, so that text is searched and never quoted.
 */
final class CredentialFailures {
  private static final List<Map.Entry<String, String>> BY_TEXT = List.of(
      Map.entry("Secret key must be specified", "an access key id is set without its secret, AWS_SECRET_ACCESS_KEY"),
      Map.entry("process-based credentials", "the profile's credential_process has failed"),
      Map.entry("was not configured for", "the profile lacks a property, such as aws_secret_access_key"),
      Map.entry("source profile", "the profile's role has no source_profile with credentials"),
      Map.entry("Invalid profile file", "the settings of the profile contradict each other"),
      Map.entry("module must be on the class path", "the profile needs a further module of the SDK, such as sso"),
      Map.entry("Service: Sts", "STS has refused to grant the role"),
      Map.entry("Unable to execute HTTP request", "STS, which grants the role, cannot be reached"));

  private CredentialFailures() {}

  static String explain(RuntimeException failure) {
    String text = String.valueOf(failure.getMessage());
    List<String> reasons = new ArrayList<>();
    BY_TEXT.stream().filter(each -> text.contains(each.getKey())).forEach(each -> reasons.add(each.getValue()));
    if (text.contains("no credentials for profile") && isSet(ProfileFileSystemSetting.AWS_PROFILE)) {
      reasons.add("the profile that AWS_PROFILE names is missing, or has no credentials");
    }
    if (isSet(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE)) {
      reasons.add("the web identity has failed: check AWS_WEB_IDENTITY_TOKEN_FILE and AWS_ROLE_ARN");
    }
    if (isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI)
        || isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI)) {
      reasons.add("the container's endpoint for credentials has given none");
    }
    if (!reasons.isEmpty()) {
      return "the credentials cannot be loaded: " + String.join("; ", reasons);
    }
    return text.contains("any of the providers")
        ? "no credentials were found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give the process a profile or"
            + " a role"
        : "the credentials cannot be renewed: their source has failed with " + failure.getClass().getName();
  }

  private static boolean isSet(SystemSetting setting) {
    return setting.getNonDefaultStringValue().isPresent();
  }
}
