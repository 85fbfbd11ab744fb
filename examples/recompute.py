#!/usr/bin/env python3
"""Recompute the rows of the first page, Table 3 and the cautions from exported files, without Tavolo.

    tavolo export --format zip -o tavolo-data.zip
    unzip tavolo-data.zip && cd data
    python3 PATH/TO/examples/recompute.py

It prints each figure beside the exported one, and ends with status 1 if any differ. Of departments on other servers
(received.csv) it recomputes the roles from their signed counts, and takes the rows' words and the cautions as signed.
docs/rules/figures.md and earlier-figures.md have the definitions.
"""
from collections import defaultdict
import csv
from datetime import date, datetime, timedelta
from fractions import Fraction
from math import comb, sqrt
import os
import sys

RANKS = ["none", "consultative", "decisive"]
MATTERS = ["plans", "service", "group"]
ANSWERS = ["granted", "granted_in_part", "refused", "questions_answered", "waiting", "unanswered", "passed_on"]
ALL_DEPARTMENTS = 135  # in Italy, for the interval of a finite population
LEAST = 3  # decisions for a median
LEAST_CASES = 5  # for a share in a caution
RARELY = Fraction(1, 40)  # a count that chance explains less often can be a caution
HIDDEN = "*"
UNKNOWN = ["erased", "capacity_undeclared"]  # reasons for which it is not known who took part
VOUCHING = ["confirmed_by_users", "in_approved_minutes", "on_note_takers_word"]
STEPS = ["raised", "discussed", "decided", "adopted", "carried_out", "seen"]
Z = 1.959964  # 95 %


def read(name):
    with open(name, encoding="utf-8-sig", newline="") as f:
        return list(csv.DictReader(f))


def by_department(name):
    return grouped(read(name + ".csv") if os.path.exists(name + ".csv") else [], lambda r: r["workspace"])


def italian_day(moment):
    """Summer time lasts from the last Sunday of March to that of October, at 01:00 UTC."""
    at = datetime.fromisoformat(moment[:19])
    start, end = (last - timedelta(last.isoweekday() % 7) for last in (datetime(at.year, month, 31, 1) for month in (3, 10)))
    return (at + timedelta(hours=2 if start <= at < end else 1)).date()


def median(roles, least=LEAST):
    """The highest role that the users had in at least half of the decisions."""
    if len(roles) < least or 2 * roles.count("other") >= len(roles):
        return "other"
    return next((r for r in ("decisive", "consultative") if 2 * reaching(roles, r) >= len(roles)), "none")


def reaching(roles, role):
    return sum(x in RANKS and RANKS.index(x) >= RANKS.index(role) for x in roles)


def wilson(n, base):
    share, square = n / base, Z * Z / base
    middle, half = share + square / 2, Z * sqrt(share * (1 - share) / base + square / base / 4)
    return [100 * max(0, (middle - half) / (1 + square)), 100 * min(1, (middle + half) / (1 + square))]


def exceeds(n, base, ordinary):
    """Whether cases that each occur at an ordinary rate are rarely so many."""
    hits, of = ordinary.numerator, ordinary.denominator
    return Fraction(sum(comb(base, k) * hits**k * (of - hits)**(base - k) for k in range(n, base + 1)), of**base) < RARELY


def falls_short(n, base, all_n, all_base):
    """Whether `base` cases, drawn at random from all, rarely have only n (Fisher's exact test)."""
    return Fraction(sum(comb(all_n, k) * comb(all_base - all_n, base - k) for k in range(n + 1)), comb(all_base, base)) < RARELY


def threshold(reaches_line, ordinary, least=LEAST_CASES):
    return lambda n, base: base >= least and reaches_line(n, base) and exceeds(n, base, Fraction(ordinary))


many_overrulings = threshold(lambda n, base: 3 * n >= base, "1/10")
many_lapses = threshold(lambda n, base: 3 * n >= base, "1/5")
many_weak_votes = threshold(lambda n, base: 2 * n >= base, "1/5")
many_misses = threshold(lambda n, base: 2 * n > base, "1/3")
many_omissions = threshold(lambda n, base: 3 * n > 2 * base, "1/2")
many_late = threshold(lambda n, base: 3 * n > 2 * base, "2/3")
many_exclusions = threshold(lambda n, base: n >= LEAST, "1/20", LEAST)
others_propose_all = threshold(lambda n, base: 20 * n >= 19 * base, "3/4")
others_say_all = threshold(lambda n, base: 20 * n >= 19 * base, "4/5")


def counted(rows):
    return [r["role"] for r in rows if r["counted"] == "yes"]


def grouped(rows, key):
    groups = defaultdict(list)
    for row in rows:
        groups[key(row)].append(row)
    return groups


def session(vote):
    return vote["full_id"].rsplit(":", 1)[0]


def has(trait):
    return lambda vote: trait in vote["traits"].split()


def was_asked_about(vote, visits, answer):
    """Whether a visit with this answer can cover the decision. The files do not say which was recorded first."""
    def covers(visit):
        day = date.fromisoformat(visit["visited_on"])
        in_twelve_months = day - timedelta(366) <= italian_day(vote["closed_at"]) <= day
        return in_twelve_months and vote["full_id"].startswith(visit["initiative"] + ":")

    return any(visit.get(vote["matter"] + "_as_recorded") == answer and covers(visit) for visit in visits)


def confirmable(votes, visits):
    """How many of these roles service users can have confirmed. The files do not say which they did."""
    def can_be_confirmed(v):
        took_answers = has("agreement")(v) and v["origin"] == "held_here"
        was_visited = was_asked_about(v, visits, "yes") if v["matter"] else bool(visits)
        return v["questioned"] == "no" and (has("own_ballots")(v) or took_answers or was_visited)

    return sum(map(can_be_confirmed, votes))


def vouching(votes, visits, exported):
    """The decisive roles that users confirmed, that stand in approved minutes, and that rest on the note-taker's word.

    Answers about agreements are secret, so the exported numbers say how many were confirmed, within what the rows allow.
    """
    decisive = [v for v in votes if v["role"] == "decisive"]

    def unconfirmed(among, name):
        return min(max(int(exported[name]), len(among) - confirmable(among, visits)), len(among))

    approved = unconfirmed(list(filter(has("minutes_approved"), decisive)), "in_approved_minutes")
    word = unconfirmed([v for v in decisive if not has("minutes_approved")(v)], "on_note_takers_word")
    return len(decisive) - approved - word, approved, word


def first_page_row(votes, visits, exported):
    """A row of matters.csv, from the votes on its matter. The confirmed totals are as exported, within what these allow."""
    roles = [v["role"] for v in votes]
    parts = grouped(votes, lambda v: "questioned" if v["questioned"] == "yes" else v["role"])
    row = {"included": len(votes), "role": median(roles) if len(votes) >= LEAST else ""}
    for kind in RANKS + ["other", "questioned"]:
        row["n_" + kind] = len(parts[kind])
    for role in ("decisive", "consultative"):
        row["confirmed_" + role] = min(int(exported["confirmed_" + role]), confirmable(parts[role], visits))

    if not votes:
        row["word"] = "nothing"
    elif exported["word"] == "questioned" and any(was_asked_about(v, visits, "no") for v in votes):
        row["word"] = "questioned"
    elif len(votes) < LEAST:
        row["word"] = "too_few"
    elif 2 * row["n_questioned"] >= len(votes):
        row["word"] = "questioned"
    elif row["role"] == "decisive" and 2 * row["confirmed_decisive"] <= roles.count("decisive"):
        row["word"] = "not_confirmed"
    else:
        row["word"] = row["role"]
    return row


def compare_first_pages(decisions, compare):
    """Returns each department's roles in its row of plans, and that row's word. decisions are its rows of roles.csv."""
    votes, visits, matters = (by_department(name) for name in ("votes", "visits", "matters"))
    own, exported, plans, in_rows, listed = {}, {}, {}, [], []
    for w, rows in decisions.items():
        on = grouped(votes[w], lambda v: v["matter"])
        for row in matters[w]:
            key = w, row["matter"]
            own[key] = {name: str(value) for name, value in first_page_row(on[row["matter"]], visits[w], row).items()}
            exported[key] = {name: row[name] for name in own[key]}
        plans[w] = counted(on["plans"]), own[w, "plans"]["word"]

        by_id = {":".join((r["initiative"], r["session"], r["decision"])): r for r in rows}
        for v in (v for matter in MATTERS for v in on[matter]):
            in_rows.append([v[name] for name in ("role", "matter", "matter_assumed")])
            listed.append([by_id.get(v["full_id"], {}).get(name) for name in ("role", "matter", "matter_assumed")])

    def words(rows):
        return [(*key, row["word"], row["role"]) for key, row in rows.items()]

    def counts(rows):
        return [[int(value) for name, value in row.items() if name not in ("word", "role")] for row in rows.values()]

    compare("decisions in the rows that have their role and matter", sum(a == b for a, b in zip(in_rows, listed)), len(in_rows))
    compare("rows of the first page, with their words and roles", words(own), words(exported))
    compare("decisions in each row", counts(own), counts(exported))
    requests = read("requests.csv")
    compare("requests", [sum(int(r.get(answer, 0)) for answer in ANSWERS) for r in requests], [int(r["sent"]) for r in requests])
    return plans


def checks(votes, marked, confirmed):
    """The roles of each check. votes are those that count; marked is the exported row of the check "important"."""
    def once(key):
        return [median(counted(own), 1) for own in grouped(votes, key).values()]

    found = {
        "per_meeting": once(session),
        "per_item": once(lambda v: v["item"]),
        "held_here": counted(v for v in votes if v["origin"] == "held_here"),
        "planning": counted(v for v in votes if v["matter"] == "plans"),
        "invited": counted(v for v in votes if v["reason"] != "not_invited"),
        "confirmed": ["decisive"] * confirmed + [r.replace("decisive", "consultative") for r in
                                                 sorted(counted(votes), key=lambda r: r != "decisive")[confirmed:]],
    }
    if marked["cases"] != HIDDEN:
        found["important"] = [role for role in RANKS + ["other"] for _ in range(int(marked["n_" + role]))]

    def quarter(vote):
        day = italian_day(vote["closed_at"])
        return day.year, (day.month - 1) // 3

    quarters = sorted(set(map(quarter, votes)))
    if len(quarters) > 1:
        found["later_half"] = counted(v for v in votes if quarter(v) >= quarters[len(quarters) // 2])

    compared = "decisive" if median(counted(votes)) == "decisive" else "consultative"
    groups = sorted({v["full_id"].split(":")[0] for v in votes})
    rests = [counted(v for v in votes if not v["full_id"].startswith(group + ":")) for group in groups]
    rests = [rest for rest in rests if len(rest) >= LEAST]
    if rests:
        found["without_group"] = min(rests, key=lambda rest: Fraction(reaching(rest, compared), len(rest)))
    return found


def share_cautions(votes):
    """The cautions about a share of votes, as (code, subject, n, base)."""
    def adopted(v):
        return v["effect"] != "not_adopted" or has("reversed")(v)

    def can_have_due_date(v):
        return v["effect"] != "not_adopted" and not (v["effect"] == "no_due_date" and has("elsewhere")(v))

    counting = [v for v in votes if v["counted"] == "yes"]
    voted = list(filter(has("users_voted"), counting))
    patterns = [
        ("vetoed", "", counting, has("vetoed"), many_overrulings),
        ("deferred", "", votes, lambda v: v["reason"] == "no_decision", many_lapses),
        ("not_carried_out", "", [v for v in votes if v["effect"] in ("done", "not_done")],
         lambda v: v["effect"] == "not_done", many_misses),
        ("no_due_date", "", list(filter(can_have_due_date, votes)),
         lambda v: v["effect"] == "no_due_date", many_omissions),
        ("reversed", "", list(filter(adopted, votes)), has("reversed"), many_overrulings),
        ("few_users", "", voted, has("few_users"), many_weak_votes),
        ("light_votes", "", voted, has("light_votes"), many_weak_votes),
        ("users_absent", "", [v for v in counting if v["role"] == "decisive"], has("users_absent"), many_weak_votes),
        ("left_out", "", votes, lambda v: v["counted"] == "no" and v["reason"] != "no_decision", many_lapses),
        ("totals_only", "", counting, has("totals_only"), many_weak_votes),
    ]
    for code in {code for v in votes for code in v["findings"].split()}:
        patterns.append(("frequent_finding", code, votes, lambda v, code=code: code in v["findings"].split(), many_lapses))

    for code, subject, among, shows, is_enough in patterns:
        n = sum(map(shows, among))
        if is_enough(n, len(among)):
            yield code, subject, n, len(among)

    for code in ("relabelled", "side_changed"):
        if any(map(has(code), votes)):
            yield code, "", sum(map(has(code), votes)), len(votes)

    if any(map(has("denied"), votes)):
        yield "denied", "", sum(map(has("denied"), votes)), sum(map(has("agreement"), votes))

    meetings = grouped(counting, session)
    largest = max(map(len, meetings.values()), default=0)
    if largest > 5 and 2 * largest > len(counting) and exceeds(largest, len(counting), Fraction(1, max(len(meetings), 2))):
        yield "one_meeting", "", largest, len(counting)

    written = [v for v in counting if v["origin"] == "written_later" and not has("working_group")(v)]
    alike = grouped(grouped(written, session).values(),
                    lambda own: tuple(sorted((v["closed_at"], adopted(v), v["reason"], v["power"]) for v in own)))
    copies = 0
    for same_votes, same in alike.items():
        groups = {own[0]["full_id"].split(":")[0] for own in same}
        is_coincidence = len(same) == len(groups) == 2 and len(same_votes) < LEAST
        copies += len(same) if len(same) > 1 and not is_coincidence else 0
    if copies:
        yield "same_meeting", "", copies, len(meetings)


def role_cautions(votes, checked):
    """The cautions that depend on the headline. votes are those that count."""
    def rank(role):
        return RANKS.index(role) if role in RANKS else -1

    def followed_the_group(v):
        return v["reason"] == "advice_adopted" or has("elsewhere")(v) and v["effect"] != "not_adopted"

    roles = counted(votes)
    without_the_group = [v for v in votes if has("decided_alone")(v) or has("elsewhere")(v)]
    headline, alone = median(roles), len(without_the_group)
    unheeded = sum(not followed_the_group(v) for v in without_the_group)
    if rank(median(checked["invited"])) > max(rank(headline), 0):
        yield "not_invited", "", len(roles) - len(checked["invited"]), len(roles)
    elif headline == "none":
        yield "no_role", "", roles.count("none"), len(roles)
    elif headline == "decisive" and 5 * alone >= len(roles):
        if many_exclusions(unheeded, len(roles)) or alone >= LEAST and exceeds(alone, len(roles), Fraction(1, 10)):
            yield "decided_alone", "", alone, len(roles)

    def is_beyond_chance(code, n, base):
        if code in ("important", "per_item"):
            return True
        if code == "confirmed":
            return False
        if code == "per_meeting":
            return base >= LEAST_CASES
        return falls_short(n, base, reaching(roles, headline), len(roles))

    for code, cases in checked.items() if rank(headline) > 0 else ():
        n, base = reaching(cases, headline), len(cases)
        if base >= LEAST and 3 * n <= base and is_beyond_chance(code, n, base):
            yield "fragile", code, n, base


def agenda_cautions(proposals, headline):
    def items(by_user, *results):
        return sum(int(p["items"]) for p in proposals if p["by_user"] == by_user and p["result"] in results)

    passed, settled = items("yes", "passed"), items("yes", "passed", "failed")
    others_passed, others_settled = items("no", "passed"), items("no", "passed", "failed")
    if others_settled < LEAST_CASES or others_passed == 0:
        is_lower = exceeds(settled - passed, settled, Fraction(1, 2))
    else:
        is_lower = falls_short(passed, settled, passed + others_passed, settled + others_settled)
    if settled >= LEAST_CASES and 3 * passed <= settled and is_lower:
        yield "proposals_failed", "", settled - passed, settled

    by_users, everything = items("yes", "passed", "failed", "open"), sum(int(p["items"]) for p in proposals)
    if others_propose_all(everything - by_users, everything) and headline != "none":
        yield "few_proposals", "", by_users, everything


def voice_cautions(strength, department, headline):
    def share(row, name):
        return (int(row[name + "_n"]), int(row[name + "_of"])) if row[name + "_of"].isdigit() else (0, 0)

    n, base = share(strength, "turns")
    if others_say_all(base - n, base) and headline != "none":
        yield "few_turns", "", n, base

    n, base = share(strength, "answered")
    if many_omissions(base - n, base):
        yield "unanswered", "", base - n, base

    n, base = share(department, "new_users")
    if many_misses(n, base):
        yield "new_users", "", n, base


def report_cautions(findings, votes):
    reports = sum(f["finding"] == "unlogged_decision" for f in findings)
    if many_exclusions(reports, reports + len(votes)):
        yield "unrecorded", "", reports, reports + len(votes)


def ballot_cautions(spans):
    for code, measure, band in (("outvoted", "won", "low"), ("abstained", "abstained", "high")):
        own = [s for s in spans if s["measure"] == measure]
        if 2 * sum(s["band"] == band for s in own) <= len(own):
            continue
        if len(own) > 1 or own[0]["n"] == HIDDEN:
            yield code, "", HIDDEN, HIDDEN
        else:
            n, base = int(own[0]["n"]), int(own[0]["base"])
            yield code, "", base - n if code == "outvoted" else n, base


def step(path, raised_by, name):
    """The items that reached a step, wait for it, and were lost before it."""
    rows = [r for r in path if r["raised_by"] == raised_by and r["step"] == name]
    return [sum(int(r[column]) for r in rows) for column in ("reached", "waiting", "lost")]


def path_cautions(path, votes):
    def losses(raised_by, name):
        reached, _, lost = step(path, raised_by, name)
        return lost, lost + reached

    for name in ("discussed", "decided", "adopted"):
        if many_omissions(*losses("users", name)):
            yield "not_" + name, "", *losses("users", name)

    late = [raised_by for raised_by in ("all", "users") if many_late(*losses(raised_by, "carried_out"))]
    if late:
        yield "not_in_time", late[0], *losses(late[0], "carried_out")

    done = [v for v in votes if v["effect"] == "done"]
    on_one_day = max(grouped(done, lambda v: v["done_on"]).values(), key=len, default=[])
    is_unseen = 2 * step(path, "all", "seen")[0] <= step(path, "all", "carried_out")[0]
    if is_unseen and many_omissions(len(on_one_day), len(done)) and len(set(map(session, on_one_day))) >= LEAST:
        yield "not_seen", "", len(on_one_day), len(done)


def blind_spots(path, months, votes, cautions):
    """The codes of what the record cannot tell, except those about ballots. votes are those that count."""
    codes = {caution[0] for caution in cautions}
    raised, by_users, by_others = (step(path, raised_by, "raised")[0] for raised_by in ("all", "users", "others"))
    lacks_proposers = raised > 0 and 2 * (by_users + by_others) <= raised
    covered = "".join("x" if int(month["meetings"]) else "." for month in months)
    in_time, waiting, late = step(path, "all", "carried_out")
    passed, unanswered, failed = step(path, "all", "adopted")
    if unanswered > passed + failed:
        waiting += unanswered
    spots = {
        "few_decisions": len(votes) < LEAST_CASES,
        "months": "...." in covered or covered.count("x") < min(3, len(covered)),
        "proposers": lacks_proposers,
        "few_items": raised > 0 and by_users < 6 and not lacks_proposers and "few_proposals" not in codes,
        "options": 2 * sum(map(has("given_options"), votes)) >= len(votes) > 0,
        "effect": in_time + waiting + late > 0 and in_time + late < max(LEAST_CASES, waiting),
        "unseen": in_time > 0 and step(path, "all", "seen")[0] == 0 and "not_seen" not in codes,
    }
    return [code for code, applies in spots.items() if applies]


def compare_paths(paths, compare):
    """Each step must account for every item that reached the step before."""
    series = [(path, raised_by) for path in paths for raised_by in ("all", "users", "others")]
    compare("items that come to each step of the path",
            [[sum(step(*s, name)) for name in STEPS[1:]] for s in series],
            [[step(*s, name)[0] for name in STEPS[:-1]] for s in series])


def compare_cautions(workspaces, received, compare):
    tables = {name: by_department(name)
              for name in ("votes", "proposals", "ballots", "strength", "departments", "findings", "checks", "cautions",
                           "path", "months", "blind_spots", "visits")}
    own_checks, exported_checks, own, exported, own_vouching, exported_vouching = [], [], [], [], [], []
    own_spots, exported_spots = [], []

    for w in workspaces:
        votes = tables["votes"][w]
        counting = [v for v in votes if v["counted"] == "yes"]
        rows = {r["check"]: r for r in tables["checks"][w]}
        department = tables["departments"][w][0]
        own_vouching.append(vouching(counting, tables["visits"][w], department))
        exported_vouching.append(tuple(int(department[name]) for name in VOUCHING))
        checked = checks(counting, rows["important"], own_vouching[-1][0])
        own_checks += [(w, code, len(roles), roles.count("decisive")) for code, roles in sorted(checked.items())]
        exported_checks += [(w, code, int(r["cases"]), int(r["n_decisive"]))
                            for code, r in sorted(rows.items()) if r["cases"] != HIDDEN]

        headline = median(counted(votes))
        cautions = [*share_cautions(votes), *role_cautions(counting, checked), *agenda_cautions(tables["proposals"][w], headline),
                    *voice_cautions(tables["strength"][w][0], department, headline),
                    *report_cautions(tables["findings"][w], votes), *ballot_cautions(tables["ballots"][w]),
                    *path_cautions(tables["path"][w], votes)]
        own_spots.append(blind_spots(tables["path"][w], tables["months"][w], counting, cautions))
        exported_spots.append([s["blind_spot"] for s in tables["blind_spots"][w] if s["blind_spot"] not in ("secret_votes", "ballots")])
        own += sorted((w, *map(str, c)) for c in cautions)
        exported += sorted((w, c["caution"], c["subject"], c["n"], c["base"]) for c in tables["cautions"][w])

    compare("who vouches for the decisive roles", own_vouching, exported_vouching)
    compare("checks, with their cases and decisive roles", own_checks, exported_checks)
    compare("cautions", own, exported)
    compare("what the record cannot tell", own_spots, exported_spots)
    compare_paths([tables["path"][w] for w in workspaces + received], compare)


def roles_of(counts):
    """One role for each decision that the rows count."""
    return [role for row in counts for role in RANKS + ["other"] for _ in range(int(row["n_" + role]))]


def signed_roles(received):
    """The roles of each department on another server: in all its decisions, and in those on plans.

    A file has the second only for a calendar year or the whole record. Otherwise, and in version 1, its median stands in.
    """
    if not received:
        return {}, {}

    quarters = by_department("trends")
    totals = by_department("departments")  # a filtered export has no signed quarters
    checked = grouped((r for r in read("checks.csv") if r["check"] == "planning"), lambda r: r["workspace"])
    roles, planning = {}, {}
    for row in received:
        w = row["workspace"]
        if row["summary_only"] == "no":
            roles[w] = roles_of(quarters[w] or totals[w])
        if checked[w]:
            planning[w] = roles_of(checked[w])
        else:
            planning[w] = [row["planning_role"]] * LEAST if row["planning_role"] else None
    return roles, planning


def compare_table3(table, plans, signed_plans, compare):
    """plans has the roles and the word of each row of plans on this server, and signed_plans the roles on the others."""
    answers = [(median(roles), word) for roles, word in plans.values() if roles]  # a department without any is missing
    signed_words = {w: row["word"] for w, rows in by_department("matters").items() for row in rows if row["matter"] == "plans"}
    answers += [(median(roles), signed_words.get(w)) for w, roles in signed_plans.items() if roles]
    # Without a median, a signed department has either too few decisions, which is "other", or none.
    answered = max((int(r["base"]) for r in table if r["item"] == "role" and r["base"].isdigit()), default=0)
    answers += [("other", None)] * min(answered - len(answers), sum(not roles for roles in signed_plans.values()))

    rows = [r for r in table if r["item"] == "role" and r["n"].isdigit() and (answers or answered)]  # earlier citations hide some
    base = max(len(answers), 1)
    words = [[word for role, word in answers if role == r["option"]] for r in rows]
    n = [len(own) for own in words]
    compare("Table 3, departments by role", n, [int(r["n"]) for r in rows])
    if not is_before_matters(table):
        unconfirmed = [sum(r["option"] == "decisive" and word not in ("decisive", "questioned") for word in own) for r, own in zip(rows, words)]
        compare("Table 3, not confirmed", unconfirmed, [int(r["not_confirmed"]) for r in rows])
        compare("Table 3, questioned", [own.count("questioned") for own in words], [int(r["questioned"]) for r in rows])

    compare("Table 3, percent", [(2000 * x + base) // (2 * base) / 10 for x in n], [float(r["percent"]) for r in rows])  # half up
    compare("Table 3, interval", [[round(x, 1) for x in wilson(k, base)] for k in n], [[float(r["low"]), float(r["high"])] for r in rows])
    if base < ALL_DEPARTMENTS and all(r["finite_low"] for r in rows):  # a region's number of departments is not known
        cases = base * (ALL_DEPARTMENTS - 1) / (ALL_DEPARTMENTS - base)
        compare("Table 3, interval for all departments", [[round(x, 1) for x in wilson(k * cases / base, cases)] for k in n],
                [[float(r["finite_low"]), float(r["finite_high"])] for r in rows])


def is_before_matters(table):
    """Whether table3.csv is that of a citation of versions 1 to 3."""
    return bool(table) and "not_confirmed" not in table[0]


def compare_people(roles, compare):
    """The files have no person's side or single role, so the rows can only be checked against their limits."""
    people, spreads = read("people.csv"), {s["workspace"]: s for s in read("spread.csv")}
    decided = grouped([r for r in roles if r["outcome"] != "no_decision"], lambda r: (r["workspace"], r["initiative"], r["closed_on"][:4]))

    def adds_up(p):
        missing = len(decided[p["workspace"], p["initiative"], p["year"]]) - sum(int(p["n_" + x]) for x in RANKS + ["other", "missed"])
        return 0 <= missing <= int(spreads[p["workspace"]]["decisions_withheld"])

    compare("people whose roles add up to their group's decisions", sum(map(adds_up, people)), len(people))

    def has_enough_people(spread):
        own = grouped([p for p in people if p["workspace"] == spread["workspace"]], lambda p: (p["initiative"], p["person"]))
        totals = [[sum(int(p["n_" + x]) for p in years) for x in RANKS + ["missed"]] for years in own.values()]
        mostly = sum(decisive > none + heard + missed for none, heard, decisive, missed in totals)
        never = sum(decisive == 0 and none + heard > 0 for none, heard, decisive, _ in totals)
        return int(spread["service_users"]) <= len(own) and int(spread["mostly_at_least"]) <= mostly and int(spread["never_at_least"]) <= never

    # A department on another server has no people here, and no count of withheld decisions.
    shown = [s for s in spreads.values() if s["service_users"] != HIDDEN and s["decisions_withheld"] != ""]
    compare("spreads that the people's rows allow", sum(map(has_enough_people, shown)), len(shown))


def main():
    strict = [r for r in read("roles.csv") if r["who"] == "users:strict"]
    departments, table = read("departments.csv"), read("table3.csv")
    found = []

    def compare(name, own, exported):
        found.append((name, own, exported))

    signed, signed_planning = signed_roles(read("received.csv") if os.path.exists("received.csv") else [])
    of = {d["workspace"]: [r for r in strict if r["workspace"] == d["workspace"]] for d in departments if d["workspace"] not in signed}
    roles = {w: counted(rows) for w, rows in of.items()} | signed
    compare("decisions that count", [len(roles[d["workspace"]]) for d in departments], [int(d["included"]) for d in departments])
    for role in RANKS:
        compare(f"decisions with the role {role}", [roles[d["workspace"]].count(role) for d in departments], [int(d["n_" + role]) for d in departments])
    compare("median role", [median(roles[d["workspace"]]) for d in departments], [d["role"] for d in departments])
    compare("highest role", [max(set(roles[d["workspace"]]) & set(RANKS), key=RANKS.index, default="") for d in departments], [d["best"] for d in departments])

    plans = compare_first_pages(of, compare)
    if is_before_matters(table):
        for w, rows in of.items():
            known = [r for r in rows if r["scope"] == "strategic_planning" and r["reason"] not in UNKNOWN]
            plans[w] = counted(known) or ["other"] * bool(known), None
    compare_table3(table, plans, signed_planning, compare)
    compare_cautions(list(of), list(signed), compare)

    if os.path.exists("people.csv"):
        compare_people(strict, compare)

    wrong = 0
    for name, own, exported in found:
        same = own == exported
        wrong += not same
        print(f"{'same' if same else 'DIFFERENT'}: {name}: {own}" + ("" if same else f", exported {exported}"))
    print(f"{len(found)} figures recomputed, {wrong} differ")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
