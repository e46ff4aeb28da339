package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Wrong command lines are refused before anything connects, and errors repeat no secret. */
final class SecurityUsageTest {
    private final Shell shell;

    SecurityUsageTest(@TempDir Path home) {
        shell = new Shell(home);
        // No address, so a command that gets too far reaches nobody.
        shell.export("THALWEG_BOOTSTRAP", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            acl allow a --operation read                     | specify a resource
            acl allow a --topic t                            | specify an operation
            acl allow a --group g --consumer                 | require --topic
            acl allow a --topic t --group g --producer       | no operation applies to --group
            acl deny a --topic pay* --operation read         | use --prefix
            acl deny a --topic a,b --operation read          | repeat --topic
            acl deny a --topic a/ --prefix --operation read  | can match no topic
            acl deny a --topic .. --operation all --dry-run  | can match no topic
            acl deny a --group a,b --operation read          | one name, not a list
            acl deny a,b --topic t --operation read          | one user name, not a list
            acl allow a --cluster --operation cluster-action | is not one of
            acl remove a --all --topic t                     | --all cannot be combined
            acl remove User: --all                           | must not be empty
            acl test a read orders                           | topic:NAME
            quota set a                                      | specify a limit
            quota set a --produce 0                          | use none to remove it
            quota set a --consume 5Mb                        | is not a rate
            quota set a --connections -1                     | not a number
            token create a --expires 90                      | such as 15m
            user alter a                                     | either --super
            profile create ../p -b a.invalid:1               | a profile name may contain only
            profile create none -b a.invalid:1               | invalid profile name
            profile create p                                 | specify --bootstrap
            profile create p -b a.invalid:1 --token-file -   | stores paths
            profile create p -b a.invalid:1 --tls-key k      | must be used together
            cert create broker b --dir ~ --host b1:7400      | do not include a port
            cert create client admin --dir ~                 | another user
            """)
    void shouldSayWhatIsWrong(String line, String message) {
        shell.run(line).ended(2, message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "whoami --token=hunter2",
                "whoami --user a --password hunter2",
                "--password=hunter2 whoami",
                "user create a hunter2",
                "user password a hunter2 -o json",
                "token revoke hunter2",
                "whoami twt_0123456789abcdef_hunter2",
                "whoami -o json eyJhbGciOiJub25lIn0.e30.hunter2"
            })
    void shouldNotRepeatASecretThatWasGivenAsAnArgument(String line) {
        assertThat(shell.run(line).ended(2).err()).doesNotContain("hunter2", "no broker address");
    }
}
