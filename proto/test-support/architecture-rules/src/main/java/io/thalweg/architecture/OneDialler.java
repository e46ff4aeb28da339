package io.thalweg.architecture;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import java.util.regex.Pattern;

/** The rule that a broker makes its channels in one class, so that none is left without TLS. */
final class OneDialler {
    private static final Pattern MAKERS = Pattern.compile(
            "ChannelBuilder[.](forAddress|forTarget|usePlaintext)|Grpc[.]newChannelBuilder|DirectChannel[.]<init>");

    private OneDialler() {}

    static ArchRule rule() {
        DescribedPredicate<JavaAccess<?>> makesChannel = DescribedPredicate.describe(
                "a channel is made",
                access -> MAKERS.matcher(access.getTarget().getFullName()).find());
        return ArchRuleDefinition.noClasses()
                .that()
                .resideInAnyPackage("io.thalweg.broker..", "io.thalweg.metadata..")
                .and()
                .doNotHaveSimpleName("PeerDialler")
                .should()
                .accessTargetWhere(makesChannel)
                .allowEmptyShould(true);
    }
}
