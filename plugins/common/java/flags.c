/* The rows have the answers of OpenJDK 17, 21 and 25. They hold flags that an earlier Java had, or
 * that guides recommend. A list of all valid flags would be wrong for each other build. */

#include "flags.h"

#include <string.h>

#include "environment.h"
#include "internal/observed.h"
#include "str.h"
#include "variables.h"

#define OLDEST 17
#define LENIENT "IgnoreUnrecognizedVMOptions"

typedef struct Refusal {
        const char *names;  /* for mr_matches() */
        int since, until;   /* the releases of Java that refuse them; 0: all */
        const char *unlock; /* the flag that they need; NULL: they do not exist */
} Refusal;

static const Refusal refusals[] = {
        {".*CMS.*|.*FLS.*|Use(ConcMarkSweep|ParNew|ParallelOld)GC|(Max)?PermSize|"
         "AggressiveOpts|AssumeMP|BindGCTaskThreadsToCPUs|CompactFields|DefaultMaxRAMFraction|"
         "ExplicitGCInvokesConcurrentAndUnloadsClasses|FailOverToOldVerifier|ForceNUMA|"
         "G1(LogLevel|Print.*|Summarize(ConcMark|RSetStats)|Trace.*)|GCLockerInvokesConcurrent|"
         "GCLogFileSize|NumberOfGCLogFiles|UnlockCommercialFeatures|UnsyncloadClass|"
         "Print(AdaptiveSizePolicy|ClassHistogram.*FullGC|ContainerInfo|GCApplication.*|GCCause|"
         "GCID|GC.*Stamps|HeapAtGC.*|JNI.*|(Old)?PLAB|PromotionFailure|ReferenceGC|"
         "SafepointStatistics.*|StringDeduplicationStatistics|TLAB|TenuringDistribution)|"
         "Trace(BiasedLocking|Class.*|Exceptions|MonitorInflation|SafepointCleanupTime)|"
         "Use(AdaptiveGCBoundary|CGroupMemoryLimitForHeap|CompressedStrings|Fast.*Methods|"
         "GCLogFileRotation|GCTaskAffinity|LargePagesInMetaspace|Membar|SplitVerifier|StringCache)|"
         "ParGC(?!ArrayScanChunk$).*|ParallelGC(RetainPLAB|Verbose)|(Resize)?OldPLAB(Weight)?|"
         "AdjustConcurrency|CheckEndorsedAndExtDirs|CodeCacheMinimumFreeSpace|CollectGen0First|"
         "CompilationPolicyChoice|Convert(SleepToYield|YieldToSleep)|EnableTracing|FastTLABRefill|"
         "FieldsAllocationStyle|G1RSetScanBlockSize|InitialBootClassLoaderMetaspaceSize|"
         "Monitor(Bound|InUseLists)|NmethodSweep(CheckInterval|Fraction)|"
         "SurvivorAlignmentInBytes|"
         "Trace(DynamicGCThreads|Gen.Time|LoaderConstraints|RedefineClasses)|"
         "Use(AltSigs|AutoGCSelectPolicy|BoundThreads|CompilerSafepoints|LWPSynchronization)|"
         "-d(32|64)|-X(inc|conc)gc|-Xbootclasspath(/p)?:.*|-Djava\\.(ext|endorsed)\\.dirs"},
        {"UseBiasedLocking|BiasedLocking.*|G1RSet.*RegionEntries|UseContainerCpuShares",
         .since = 21},
        {"(Initial|Max|Min)RAMFraction|G1ConcRefinement.*Zone|ScavengeBeforeFullGC|UseHugeTLBFS",
         .since = 25},
        {"ZGenerational", .until = 17},
        {"UseCompactObjectHeaders", .until = 21},
        {"G1(Max)?NewSizePercent|G1(MixedGCLive|OldCSetRegion)ThresholdPercent|"
         "TrustFinalNonStaticFields|UseEpsilonGC|UseFastUnorderedTimeStamps",
         .unlock = "UnlockExperimentalVMOptions"},
        {"DebugNonSafepoints|G1SummarizeRSetStatsPeriod|GuaranteedSafepointInterval|"
         "Log(Compilation|File|VMOutput)|Print(Assembly|Inlining|NMTStatistics)|"
         "Use(AES.*|CRC32.*|GHASH|SHA.*)Intrinsics",
         .unlock = "UnlockDiagnosticVMOptions"},
};

/* Whether the row is about the Java of each machine. An image's Java is unknown. */
static bool applies(const Refusal *refusal, const MrFacts *facts) {
        const MrTree *machines = mr_environment(facts)->machines;

        for (size_t i = 0; i == 0 || i < mr_tree_size(machines); i++) {
                long release = mr_facts_java_release(
                        facts, mr_tree_size(machines) > 0 ? mr_tree_key(machines, i) : NULL);
                if (release < refusal->since ||
                    (refusal->until && (!release || release > refusal->until)))
                        return false;
        }
        return true;
}

/* Name → "+", "-", or "" for an option with a value. The last one wins, as in Java. */
static MrPairs flags_of(MrArena *arena, const MrStrings *options) {
        MrPairs flags = {};

        for (size_t i = 0; i < options->n; i++) {
                const char *name = options->items[i], *sign = "";
                if (mr_starts_with(name, "-XX:")) {
                        name += strlen("-XX:");
                        sign = *name == '+' ? "+" : *name == '-' ? "-" : "";
                        name += strlen(sign);
                }
                mr_pairs_set(arena, &flags, mr_arena_strndup(arena, name, strcspn(name, "=")),
                             sign);
        }
        return flags;
}

static void check_flag(MrParts *parts, const MrFacts *facts, const char *group,
                       const MrPairs *flags, const char *name) {
        for (const Refusal *row = refusals; row < refusals + MR_ELEMENTS(refusals); row++) {
                if (!mr_matches(name, row->names) || !applies(row, facts) ||
                    mr_streq(mr_pairs_get(flags, row->unlock ?: LENIENT), "+"))
                        continue;
                if (row->unlock)
                        java_warn(parts, "InvalidOption",
                                  "JVM options of %s: Java does not start with %.100s alone; add "
                                  "%s, or remove it",
                                  group, name, row->unlock);
                else if (row->until)
                        java_warn(parts, "InvalidOption",
                                  "JVM options of %s: Java %d and older do not start with %.100s; "
                                  "remove it",
                                  group, row->until, name);
                else
                        java_warn(parts, "InvalidOption",
                                  "JVM options of %s: Java %d and newer do not start with %.100s; "
                                  "remove it",
                                  group, row->since ?: OLDEST, name);
        }
}

void flags_warn(MrParts *parts, const MrFacts *facts, const MrWorkload *workload) {
        MrPairs flags = flags_of(mr_parts_arena(parts), &workload->jvm_options);
        /* Without its number, the node's name is that of its pool. */
        const char *end = strrchr(workload->node, '-'), *collector = NULL,
                   *group = end ? mr_arena_strndup(mr_parts_arena(parts), workload->node,
                                                   (size_t) (end - workload->node))
                                : workload->node;

        for (size_t i = 0; i < flags.n && mr_parts_warnings(parts) < MR_ERRORS_MAX; i++) {
                const char *name = flags.items[i].key;
                check_flag(parts, facts, group, &flags, name);
                if (*flags.items[i].value != '+' ||
                    !mr_matches(name, "Use(Epsilon|G1|Parallel|Serial|Shenandoah|Z)GC"))
                        continue;
                if (collector)
                        java_warn(parts, "InvalidOption",
                                  "JVM options of %s: Java does not start with both %s and %s; "
                                  "choose one collector, in jvmOptions",
                                  group, collector, name);
                collector = name;
        }
}
