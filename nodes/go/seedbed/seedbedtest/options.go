package seedbedtest

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
)

var (
	seedSetting       = newSetting("seed", "run only this seed, and no kept reproducers")
	seedsSetting      = newSetting("seeds", "the seeds of each hunt: N, or A..B")
	explorerSetting   = newSetting("explorer", "who chooses the runs, such as auto or uniform")
	gapsSetting       = newSetting("gaps", "what a gap in the test does: fail or warn")
	workersSetting    = newSetting("workers", "the processes of each hunt [one for each core]")
	shrinkTimeSetting = newSetting("shrink-time", "the limit for shrinking a failure [30s of processor time]")
	commandSetting    = newSetting("command", "the seedbed executable [the one on the PATH]")
)

// setting is a flag with its environment variable.
type setting struct {
	flagName, variable string
	flagValue          *string
}

func newSetting(name, usage string) setting {
	variable := "SEEDBED_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
	return setting{"seedbed." + name, variable, flag.String("seedbed."+name, "", usage)}
}

func (s setting) value() string {
	if *s.flagValue != "" {
		return *s.flagValue
	}
	return os.Getenv(s.variable)
}

func (s setting) refuse(expected string) error {
	return fmt.Errorf("-%s or %s is %q: expected %s", s.flagName, s.variable, s.value(), expected)
}

// seedRange includes both ends.
type seedRange struct{ first, last uint64 }

// options is what the scenario, the flags and the variables ask of a hunt.
type options struct {
	seeds       seedRange
	replaysKept bool
	explorer    string // empty: uniform
	gaps        string // as for `seedbed test --gaps`
	workers     string // empty: Seedbed's default
	shrinkTime  string
	command     string // empty: the one on the PATH
}

func readOptions(scenario Scenario) (options, error) {
	count := uint64(orDefault(scenario.Seeds, 100))
	o := options{seeds: seedRange{1, count}, replaysKept: true,
		workers: workersSetting.value(), command: commandSetting.value(),
		explorer: scenario.Explorer}
	if name := explorerSetting.value(); name != "" {
		o.explorer = name
	}
	if text := seedSetting.value(); text != "" {
		seed, isSeed := parseSeed(text)
		if !isSeed {
			return o, seedSetting.refuse("a seed such as 42 or 0x2a")
		}
		o.seeds, o.replaysKept = seedRange{seed, seed}, false
	} else if text := seedsSetting.value(); text != "" {
		var isRange bool
		if o.seeds, isRange = parseSeeds(text); !isRange {
			return o, seedsSetting.refuse("a number of seeds, or a range such as 100..199")
		}
	}
	switch o.gaps = gapsSetting.value(); {
	case o.gaps == "fail" || o.gaps == "warn":
	case o.gaps == "" && (scenario.AllowGaps || !o.replaysKept):
		o.gaps = "warn" // a single run may have any gap by chance
	case o.gaps == "" && o.seeds.last-o.seeds.first < count-1:
		o.gaps = "warn-coverage" // the test does not promise its coverage with fewer seeds
	case o.gaps == "":
		o.gaps = "fail"
	default:
		return o, gapsSetting.refuse("fail or warn")
	}
	if !regexp.MustCompile(`^([1-9]\d{0,2})?$`).MatchString(o.workers) {
		return o, workersSetting.refuse("a number from 1 to 999")
	}
	if text := shrinkTimeSetting.value(); text != "" {
		if !regexp.MustCompile(`^[1-9]\d*(ms|s|m|h)$`).MatchString(text) {
			return o, shrinkTimeSetting.refuse("a time such as 30s or 5m")
		}
		o.shrinkTime = text
	}
	return o, nil
}

// arguments are for `seedbed test`.
func (o options) arguments() []string {
	seeds := fmt.Sprintf("--seeds=%d..%d", o.seeds.first, o.seeds.last)
	if !o.replaysKept {
		seeds = fmt.Sprintf("--seed=%d", o.seeds.first)
	}
	arguments := []string{seeds, "--gaps=" + o.gaps}
	if o.shrinkTime != "" {
		arguments = append(arguments, "--shrink-time="+o.shrinkTime)
	}
	if o.explorer != "" && o.replaysKept { // a single seed is always its ordinary run
		arguments = append(arguments, "--explorer="+o.explorer)
	}
	if o.workers != "" {
		arguments = append(arguments, "--workers="+o.workers)
	}
	return arguments
}

func parseSeed(text string) (uint64, bool) {
	base := 10
	if strings.HasPrefix(text, "0x") {
		text, base = text[2:], 16
	}
	seed, err := strconv.ParseUint(text, base, 64)
	return seed, err == nil
}

func parseSeeds(text string) (seedRange, bool) {
	from, to, isRange := strings.Cut(text, "..")
	if !isRange {
		from, to = "1", text
	}
	first, hasFirst := parseSeed(from)
	last, hasLast := parseSeed(to)
	return seedRange{first, last}, hasFirst && hasLast && first <= last
}
